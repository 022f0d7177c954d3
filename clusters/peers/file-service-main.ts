/**
 * Process 1 of a machine's container, on the tools image's Node 18. It answers each line of its standard
 * input with one line. The container ends with that input, and so with zabcheck.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { readFolder, writeFolder } from "./folders.ts";
import { type FileRequest, type FileResponse, decodeFiles, encodeFiles } from "./file-service.ts";

/** The mark stops a process that has not written its id yet. */
function kill(pidFile: string): void {
  writeFileSync(`${pidFile}.killed`, "");
  const pid = existsSync(pidFile) ? Number(readFileSync(pidFile, "utf8")) : 0;
  if (pid > 0) process.kill(pid, "SIGKILL");
}

function respond({ action, path, files = [] }: FileRequest): FileResponse {
  try {
    if (action === "read") return { files: encodeFiles(readFolder(path)) };
    if (action === "write") writeFolder(path, decodeFiles(files));
    else if (action === "remove") rmSync(path, { recursive: true, force: true, maxRetries: 2 });
    else kill(path);
    return {};
  } catch (error) {
    return { error: (error as Error).message };
  }
}

for await (const line of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(respond(JSON.parse(line) as FileRequest))}\n`);
