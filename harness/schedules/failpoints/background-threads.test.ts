import { expect, test } from "vitest";
import { BackgroundThreads } from "./background-threads.ts";
import type { Arrival } from "./failpoint-injector.ts";

function arrival(code: string, thread: number): Arrival {
  const stack = [`${code}.run:${thread}`];
  const site = { className: code, method: "run", call: "synchronized", kind: "lock" } as const;
  return {
    server: "s1",
    thread,
    site,
    stack,
    point: { at: "", stack, role: "leader" },
    recall: () => {},
    release: () => {},
  };
}

test("tells a thread for each task from a pool", () => {
  const threads = new BackgroundThreads();
  for (const task of [10, 11, 12]) {
    for (const worker of [1, 2, 3, 4]) threads.noteArrival(arrival("Pool", worker));
    threads.noteArrival(arrival("Task", task));
  }
  expect(threads.has(arrival("Task", 13))).toBe(true);
  expect(threads.has(arrival("Pool", 1))).toBe(false);
});
