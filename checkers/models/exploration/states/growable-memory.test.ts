import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, it, onTestFinished } from "vitest";
import { lock, unlock } from "./growable-memory.ts";

it("lets a thread sleep while another one holds the lock, and wakes it afterwards", async () => {
  const words = new Int32Array(new SharedArrayBuffer(8));
  const [lockWord, entered] = [0, 1];
  lock(words, lockWord);
  const thread = new Worker(
    `const { workerData: words } = require("node:worker_threads");
    import(${JSON.stringify(new URL("growable-memory.ts", import.meta.url).href)})
      .then(({ lock }) => { lock(words, ${lockWord}); words[${entered}] = 1; });`,
    { eval: true, workerData: words },
  );
  onTestFinished(async () => {
    await thread.terminate();
  });
  const ended = once(thread, "exit");
  // `notify` returns the number of threads that were asleep. The thread must then go back to sleep.
  await expect.poll(() => Atomics.notify(words, lockWord)).toBe(1);
  await expect.poll(() => Atomics.notify(words, lockWord)).toBe(1);
  expect(words[entered]).toBe(0);
  unlock(words, lockWord);
  await ended;
  expect(words[entered]).toBe(1);
});
