import { type Duplex, PassThrough, type Readable } from "node:stream";
import type { Container } from "dockerode";
import type { Engine } from "./engine.ts";

interface Streams {
  readonly stdin?: true;
  readonly stdout?: true;
  readonly stderr?: true;
}

/**
 * Attaches to a container's streams. dockerode's `attach` also sends its options as the request's body. A proxy
 * in front of the Engine, as Docker Desktop has, can pass that body on to the container's input.
 */
export function attach({ id, modem }: Container, streams: Streams): Promise<Duplex> {
  const query = new URLSearchParams(["stream", ...Object.keys(streams)].map((name) => [name, "true"]));
  const request = {
    // docker-modem drops the last character of a path with a query, unless it gets options.
    path: `/containers/${id}/attach?${query}&`,
    method: "POST",
    // An empty file makes the length 0. Without it, the body would be an empty sequence of chunks.
    file: Buffer.alloc(0),
    isStream: true,
    hijack: true,
    statusCodes: { 200: true, 404: "no such container", 500: "server error" },
  };
  return new Promise((resolve, reject) => {
    modem.dial(request, (error: Error | null, stream: unknown) =>
      error === null ? resolve(stream as Duplex) : reject(error),
    );
  });
}

export interface Output {
  readonly stdout: Readable;
  readonly stderr: Readable;
}

/** Separates the two outputs that an attached stream carries. They end when it closes. */
export function outputOf(engine: Engine, stream: Duplex): Output {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  engine.modem.demuxStream(stream, stdout, stderr);
  stream.on("error", () => stream.destroy());
  stream.on("close", () => {
    stdout.end();
    stderr.end();
  });
  return { stdout, stderr };
}
