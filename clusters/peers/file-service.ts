import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { FileMap } from "./machine.ts";

/* The protocol of file-service-main.ts, which keeps the files and the processes of a container. */

type EncodedFiles = readonly (readonly [name: string, base64: string])[];

export interface FileRequest {
  readonly action: "read" | "write" | "remove" | "kill";
  /** A folder, or for "kill" the file with a process's id. */
  readonly path: string;
  readonly files?: EncodedFiles;
}

export interface FileResponse {
  readonly files?: EncodedFiles;
  readonly error?: string;
}

export function encodeFiles(files: FileMap): EncodedFiles {
  return [...files].map(([name, bytes]) => [name, bytes.toString("base64")]);
}

export function decodeFiles(files: EncodedFiles): FileMap {
  return new Map(files.map(([name, base64]) => [name, Buffer.from(base64, "base64")]));
}

/** Returns a function that sends a request. Once the file service has ended, each response is an error. */
export function fileServiceAt(
  input: Writable,
  output: Readable,
): (request: FileRequest) => Promise<FileResponse> {
  const responses = createInterface({ input: output })[Symbol.asyncIterator]();
  return async (request) => {
    input.write(`${JSON.stringify(request)}\n`);
    const { done, value } = await responses.next();
    return done === true ? { error: "it has ended" } : (JSON.parse(value) as FileResponse);
  };
}
