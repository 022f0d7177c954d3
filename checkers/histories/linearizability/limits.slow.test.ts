import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { HistoryBuilder, type SequentialSpecification } from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";

/* What ends a single step that does not end by itself. */

function loopForever(): never {
  for (;;);
}

const counting = (
  step: (count: number, isAnswered: boolean) => number[],
): SequentialSpecification<number> => ({
  name: "counting",
  initial: 0,
  key: String,
  step: (count, { f, result }) => (f === "wrong" ? [] : step(count, result !== undefined)),
});
const twoCalls = (last: string) => new HistoryBuilder().invoke(0, "add").ok(0).invoke(0, last).ok(0).events;

test.each([
  ["search", 0],
  ["verifier", 2],
])("the time ends an endless step of the %s", (_, stepsBefore) => {
  let steps = 0;
  const specification = counting((count) => (steps++ < stepsBefore ? [count + 1] : loopForever()));
  expect(linearizable(twoCalls("add"), specification, { timeMs: 100 }).detail).toContain("time ran out");
});

test("an endless step of an explanation leaves the violation", () => {
  const specification = counting((count, isAnswered) => (isAnswered ? [count + 1] : loopForever()));
  const { verdict, violation } = linearizable(twoCalls("wrong"), specification, { timeMs: 500 });
  expect(verdict).toBe("violated");
  expect(violation!.summary).toContain("ran out of time");
});

test("a step that is too large leaves its key unknown, and a slow one is repeated", async () => {
  const script = `
    import { linearizable } from ${JSON.stringify(new URL("./linearizable.ts", import.meta.url))};
    const steps = {
      large() { for (const all = []; ; ) all.push([all.length]); },
      refused: () => ["x".repeat(2 ** 31)],
      slow() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500); return [0]; },
    };
    const events = Object.keys(steps).flatMap((f) => ["invoke", "ok"].map((type) => ({ process: 0, type, f, value: null })));
    const specification = { name: "", initial: 0, key: String, partition: ({ f }) => f, step: (_, { f }) => steps[f]() };
    const { objects } = linearizable(events.map((event, index) => ({ ...event, index, time: index })), specification);
    console.log(objects.map(({ detail }) => detail.split(" ", 3).join(" ")).join());`;
  const words = ["--max-old-space-size=200", "--input-type=module", "-e", script];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  expect(stdout).toBe("memory ran out,memory ran out,a linearization of\n");
});
