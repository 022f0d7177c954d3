import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { endPipes, pipeChunks } from "./pipes.ts";

function fifoFrom(script: string) {
  const cwd = mkdtempSync(join(tmpdir(), "zabcheck-pipe-"));
  execFileSync("mkfifo", ["pipe"], { cwd });
  const writer = spawn("sh", ["-c", `exec >pipe; ${script}`], { cwd });
  onTestFinished(() => {
    writer.kill();
    rmSync(cwd, { recursive: true });
  });
  return { chunks: pipeChunks(join(cwd, "pipe")), isWritten: () => existsSync(join(cwd, "written")) };
}

test("a writer is not held up while its reader is busy", async () => {
  const { chunks, isWritten } = fifoFrom("head -c 20000000 /dev/zero; touch written");
  let bytes = (await chunks.next()).value!.length;
  const untilMs = Date.now() + 60_000;
  while (!isWritten() && Date.now() < untilMs)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  expect(isWritten()).toBe(true);
  for await (const chunk of chunks) bytes += chunk.length;
  expect(bytes).toBe(20_000_000);
});

test("a pipe that is ended early delivers what has arrived", async () => {
  const { chunks } = fifoFrom("printf abc; exec sleep 600");
  let text = "";
  for await (const chunk of chunks) {
    text += String(chunk);
    endPipes();
  }
  expect(text).toBe("abc");
});
