import { expect, test, vi } from "vitest";
import {
  appendList,
  counter,
  type Event,
  HistoryBuilder,
  type Json,
  register,
} from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";

/* What ends a check that makes steady progress. The tests own the clock. */

function oneAfterAnother(count: number, f: string, valueOf: (at: number) => Json): readonly Event[] {
  const history = new HistoryBuilder();
  for (let at = 0; at < count; at++) history.invoke(0, f, valueOf(at)).ok(0);
  return history.events;
}

/** The check of a register whose every step takes 1 ms, and how long it took. */
function checkSlowly(events: readonly Event[], timeMs: number): { details: string[]; elapsedMs: number } {
  let now = 0;
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  const plain = register();
  const step: typeof plain.step = (state, call) => {
    now++;
    return plain.step(state, call);
  };
  const { objects } = linearizable(events, { ...plain, step }, { timeMs, independentKeys: "always" });
  return { details: objects.map(({ verdict, detail }) => `${verdict}: ${detail}`), elapsedMs: now };
}

test("an order that the verifier has no time for does not count", () => {
  const events = oneAfterAnother(2000, "write", (at) => [0, at]);
  const { details, elapsedMs } = checkSlowly(events, 500);
  expect(details).toEqual([expect.stringContaining("unknown: time ran out")]);
  expect(elapsedMs).toBeLessThan(800);
  expect(checkSlowly(events, 2500).details).toEqual([expect.stringContaining("holds")]);
});

test("many small objects do not add up beyond the time", () => {
  const { details, elapsedMs } = checkSlowly(
    oneAfterAnother(2000, "write", (at) => [at, 1]),
    500,
  );
  expect(details[0]).toContain("holds");
  expect(details.at(-1)).toContain("unknown: time ran out");
  expect(elapsedMs).toBeLessThan(800);
});

test("the states of a search count as its memory", () => {
  const options = { algorithm: "search", memoryBytes: 2 ** 20 } as const;
  const appends = oneAfterAnother(600, "append", () => "twenty characters...");
  expect(linearizable(appends, appendList(), options).detail).toContain("memory ran out");
  const additions = oneAfterAnother(600, "add", () => 1);
  expect(linearizable(additions, counter(), options).objects[0]!.verdict).toBe("holds");
});
