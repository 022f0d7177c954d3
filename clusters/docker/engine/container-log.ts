import { appendFileSync } from "node:fs";
import type { Readable } from "node:stream";
import type { Container } from "dockerode";

/**
 * Everything that a container wrote to its standard output and error since it was created, or the last `tail`
 * lines.
 */
export async function logOf(container: Container, tail?: number): Promise<string> {
  const options = { stdout: true, stderr: true, follow: false } as const;
  const frames = await container.logs(tail === undefined ? options : { ...options, tail });
  return withoutStreamHeaders(frames).output.toString();
}

/**
 * Appends a container's whole log to a file. A server that fails in a loop logs more than fits into memory.
 * dockerode's `logs` returns a stream only with `follow`, so this calls the Engine's API directly.
 */
export async function saveLog({ id, modem }: Container, path: string): Promise<void> {
  const request = {
    path: `/containers/${id}/logs?`,
    method: "GET",
    options: { stdout: true, stderr: true },
    isStream: true,
    statusCodes: { 200: true },
  };
  const stream = await new Promise<Readable>((resolve, reject) => {
    modem.dial(request, (error: Error | null, result: unknown) =>
      error === null ? resolve(result as Readable) : reject(error),
    );
  });
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    const read = withoutStreamHeaders(Buffer.concat([rest, chunk as Buffer]));
    appendFileSync(path, read.output);
    rest = read.rest;
  }
}

/** The Engine sends both streams in frames. A frame's header gives its stream and the length of its text. */
const frameHeader = { length: 4, bytes: 8 };

/** The text of all complete frames. `rest` is the beginning of a frame whose end has not arrived. */
function withoutStreamHeaders(bytes: Buffer): { readonly output: Buffer; readonly rest: Buffer } {
  const pieces: Buffer[] = [];
  let at = 0;
  while (at + frameHeader.bytes <= bytes.length) {
    const start = at + frameHeader.bytes;
    const end = start + bytes.readUInt32BE(at + frameHeader.length);
    if (end > bytes.length) break;
    pieces.push(bytes.subarray(start, end));
    at = end;
  }
  return { output: Buffer.concat(pieces), rest: bytes.subarray(at) };
}
