import { expect, test } from "vitest";
import { OperationError, type ProcessFact } from "../../../model/index.ts";
import { ProcessWatch, parseThreads, sampleBetween } from "./process-watch.ts";

function threadLine(thread: number, ranMs: number, queuedMs: number): string {
  return `/proc/1/task/${thread}/schedstat:${ranMs * 1e6} ${queuedMs * 1e6} 7\n`;
}

test("a sample sums what each thread has added, also if threads end or begin", () => {
  const before = parseThreads(threadLine(1, 100, 50) + threadLine(2, 900, 900), 1000)!;
  const onDisk = "/proc/1/task/3/stat:3 (SyncThread:1) D 0 1 1\n";
  const after = parseThreads(threadLine(1, 110, 250) + threadLine(3, 5, 30) + onDisk, 1700)!;
  expect(sampleBetween(before, after)).toEqual({
    forMs: 700,
    ranMs: 15,
    queuedMs: 230,
    lateMs: 200,
    awaitsDisk: true,
  });
});

test("an image without grep, or a kernel that counts nothing, gives no reading", () => {
  expect(parseThreads("sh: 1: grep: not found\n", 0)).toBeUndefined();
  expect(parseThreads("/proc/1/task/1/schedstat:0 0 0\n", 0)).toBeUndefined();
});

function watchedServer(hasShell: boolean) {
  const state = { answers: false, isRunning: true, facts: [] as ProcessFact["f"][] };
  const gone = new OperationError("shell", "there is no shell", "");
  const shell = {
    run: () =>
      state.isRunning ? Promise.resolve({ code: 0, output: threadLine(1, 1, 1) }) : Promise.reject(gone),
    close: () => undefined,
  };
  const server = {
    name: "s1",
    openShell: () => (hasShell ? Promise.resolve(shell) : Promise.reject(gone)),
    answers: () => Promise.resolve(state.answers),
    isRunning: () => Promise.resolve(state.isRunning),
  };
  return { state, watch: new ProcessWatch(server, ({ f }) => state.facts.push(f)) };
}

test("a process listens when it answers, and is down when it has exited by itself", async () => {
  const { state, watch } = watchedServer(true);
  watch.begin();
  state.answers = true;
  await expect.poll(() => state.facts).toContain("listens");
  state.isRunning = false;
  await expect.poll(() => state.facts, { timeout: 5000 }).toContain("down");
  await watch.stop();
});

test("the end of a watch takes a last sample", async () => {
  const { state, watch } = watchedServer(true);
  state.answers = true;
  watch.begin();
  await expect.poll(() => state.facts).toContain("listens");
  await watch.stop();
  expect(state.facts.at(-1)).toBe("processor");
});

test("without a shell, a server still goes down and listens, but has no samples", async () => {
  const { state, watch } = watchedServer(false);
  watch.begin();
  await watch.end();
  state.answers = true;
  watch.begin();
  await expect.poll(() => state.facts).toContain("listens");
  await watch.stop();
  expect(state.facts).toEqual(["down", "listens"]);
});
