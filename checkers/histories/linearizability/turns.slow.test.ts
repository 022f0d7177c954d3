import { afterEach, describe, expect, test, vi } from "vitest";
import { type Event, HistoryBuilder } from "../../../model/index.ts";
import type { LinearizabilityOptions } from "./linearizable.ts";
import type { KeyedObject } from "./objects.ts";
import type { Budget } from "./strategy.ts";
import { inParallel } from "./testing/as-read.ts";
import { decideAll } from "./turns.ts";

/* How the objects of a history share time, memory and threads. The tests own the clock. */

afterEach(() => void vi.restoreAllMocks());

/** Each script has the results of one object's turns. Returns the turns, as "object ms bytes". */
function turnsOf(scripts: readonly string[], options: LinearizabilityOptions, roundsMax?: number): string {
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
  const turns: string[] = [];
  const objects = scripts.map((script, at) => {
    const results = script.split(" ");
    const run = ({ deadline, bytesMax }: Budget): object => {
      turns.push(`${"abc"[at]} ${deadline - now} ${bytesMax}`);
      const result = results.shift();
      if (result === "time") now = deadline;
      return result === "time" || result === "memory"
        ? { verdict: "unknown", ranOut: result }
        : { verdict: result };
    };
    return { run, invocations: [] } as unknown as KeyedObject<unknown>;
  });
  const limits = { deadline: 1000, bytesMax: 60, allKeys: options.allKeys === true };
  decideAll(objects, { ...limits, isOwnCode: true, sliceMs: Infinity }, roundsMax);
  return turns.join(", ");
}

test.for<readonly [string, readonly string[], string, LinearizabilityOptions?, number?]>([
  ["turns double, up to the deadline", ["time time time time"], "a 100 60, a 200 60, a 400 60, a 300 60"],
  ["a hard object waits for an easy one", ["time holds", "holds"], "a 100 30, b 100 30, a 200 60"],
  ["a violation ends the check", ["violated", "holds"], "a 100 30"],
  ["unless all keys are wanted", ["violated", "holds"], "a 100 30, b 100 30", { allKeys: true }],
  [
    "an object gets the memory of those that are done",
    ["memory memory", "holds"],
    "a 100 30, b 100 30, a 200 60",
  ],
  ["it waits for that memory", ["memory holds", "time holds"], "a 100 30, b 100 30, a 200 30, b 200 30"],
  ["all lack memory", ["memory", "memory"], "a 100 30, b 100 30"],
  ["one round", ["time"], "a 100 60", {}, 1],
])("%s", ([, scripts, turns, options = {}, roundsMax]) => {
  expect(turnsOf(scripts, options, roundsMax)).toBe(turns);
});

describe("objects that their first turn does not decide", () => {
  /**
   * A long key looks at the clock often enough to use up its turn. A wrong one ends with a value that
   * nobody wrote.
   */
  function historyOf(keys: readonly string[]): readonly Event[] {
    const history = new HistoryBuilder();
    for (const [at, words] of keys.entries()) {
      const entry = (value: string | null) => ({ key: String(at), value });
      for (let i = 0; i < (words.includes("long") ? 3000 : 1); i++)
        history.invoke(0, "put", entry("x")).ok(0, entry("x"));
      history.invoke(0, "get", entry(null)).ok(0, entry(words.includes("wrong") ? "y" : "x"));
    }
    return history.events;
  }

  test.for<readonly [readonly string[], boolean, string]>([
    [["long", "short", "long", "long"], false, "holds holds holds holds"],
    [["long wrong", "long wrong", "long"], true, "violated violated holds"],
    [["long", "short"], false, "holds holds"],
    [["long", "long", "wrong", "short"], false, "unknown unknown violated unknown"],
    [["long", "long", "wrong"], true, "holds holds violated"],
  ])("%j, all keys: %s", async ([keys, allKeys, verdicts]) => {
    let now = 0;
    vi.spyOn(performance, "now").mockImplementation(() => (now += 1));
    const named = { name: "kv", initial: undefined };
    const { objects } = await inParallel(historyOf(keys), named, {
      allKeys,
      algorithm: "search",
    });
    expect(objects.map(({ verdict }) => verdict).join(" ")).toBe(verdicts);
  });
});
