import { appendFileSync } from "node:fs";
import type { Readable } from "node:stream";
import type { Container } from "dockerode";

/**
 * Everything that a container wrote to its standard output and error since it was created, or the last `tail`
 * lines.
 */
export async function logOf(container: Container, tail?: number): Promise<string> {
  const options = { stdout: true, stderr: true, follow: false } as const;
  return withoutStreamHeaders(
    await container.logs(tail === undefined ? options : { ...options, tail }),
  ).output.toString();
}

/** Appends all of it to a file. A server that fails in a loop logs more than fits into a job's memory. */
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

/**
 * The Engine sends both streams in pieces. Each piece begins with 8 bytes that give the stream and the
 * length.
 */
function withoutStreamHeaders(bytes: Buffer): { readonly output: Buffer; readonly rest: Buffer } {
  const pieces: Buffer[] = [];
  let at = 0;
  while (at + 8 <= bytes.length) {
    const length = bytes.readUInt32BE(at + 4);
    if (at + 8 + length > bytes.length) break;
    pieces.push(bytes.subarray(at + 8, at + 8 + length));
    at += 8 + length;
  }
  return { output: Buffer.concat(pieces), rest: bytes.subarray(at) };
}
