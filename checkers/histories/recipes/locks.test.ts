import { describe, expect, test } from "vitest";
import { type Event, HistoryBuilder, type Json, mutex, ownedMutex, semaphore } from "../../../model/index.ts";
import { linearizable } from "../linearizability/index.ts";
import { outcome } from "./testing/histories.ts";
import { checkAs } from "./testing/recorded.ts";

const checkLocks = (events: readonly Event[], reading = {}) => checkAs("lock", events, reading);

type Line = readonly [process: number, f: string, argument: Json, response?: Json];

/** Calls one after the other; the response is the argument if none is given. */
function history(...lines: readonly Line[]): readonly Event[] {
  const builder = new HistoryBuilder();
  for (const [process, f, argument, response = argument] of lines)
    builder.invoke(process, f, argument).ok(process, response);
  return builder.events;
}

const exclusion = (...lines: readonly Line[]): string =>
  outcome(checkLocks(history(...lines)), "mutual-exclusion");

describe("mutual exclusion", () => {
  test.each([false, ":timeout", { acquired: false }])(
    "a client that is answered %j has no lock",
    (refusal) => {
      expect(exclusion([0, "acquire", null, true], [1, "acquire", null, refusal])).toBe("holds");
      expect(exclusion([0, "acquire", null, true], [1, "acquire", null, true])).toBe("violated");
    },
  );

  test("an owner may acquire its lock again, and has it until it has released it as often", () => {
    const [acquire, release]: Line[] = [
      [0, "acquire", null],
      [0, "release", null],
    ];
    const other: Line = [1, "acquire", null];
    expect(exclusion(acquire as Line, acquire as Line, release as Line, release as Line, other)).toBe(
      "holds",
    );
    expect(exclusion(acquire as Line, acquire as Line, release as Line, other, release as Line)).toBe(
      "violated",
    );
    // It may have given back all at once.
    expect(exclusion(acquire as Line, acquire as Line, release as Line, other)).toBe("unknown");
  });

  test("a release by somebody else frees nothing", () => {
    expect(exclusion([0, "acquire", null], [1, "release", null], [1, "acquire", null])).toBe("violated");
    expect(exclusion([0, "acquire", null], [1, "release", null, false])).toBe("vacuous");
  });

  test("a release by another thread of the owner may overtake the grant", () => {
    const builder = new HistoryBuilder()
      .invoke(0, "acquire", { owner: "a" })
      .invoke(1, "release", { owner: "a" });
    const { events } = builder.ok(0).ok(1).invoke(2, "acquire", { owner: "b" }).ok(2);
    expect(outcome(checkLocks(events), "mutual-exclusion")).toBe("holds");
  });

  test("a release that failed frees nothing", () => {
    const held = (): HistoryBuilder => new HistoryBuilder().invoke(0, "acquire").ok(0).invoke(0, "release");
    const next = ({ events }: HistoryBuilder): string => outcome(checkLocks(events), "mutual-exclusion");
    expect(next(held().fail(0).invoke(1, "acquire").ok(1))).toBe("violated");
    expect(next(held().ok(0, false).invoke(1, "acquire").ok(1))).toBe("violated");
    expect(next(held().info(0).invoke(1, "acquire").ok(1))).toBe("holds");
    expect(next(held().ok(0).invoke(1, "acquire").ok(1))).toBe("holds");
  });

  test("a value of one process may name its owner or its lock, so the user must choose", () => {
    const events = history([0, "acquire", "a"], [1, "acquire", "b"]);
    expect(() => checkLocks(events)).toThrow("--key value");
    expect(exclusion([0, "acquire", "node-1"], [1, "acquire", "node-2"])).toBe("violated");
    expect(outcome(checkLocks(events, { owner: "value" }), "mutual-exclusion")).toBe("violated");
    expect(outcome(checkLocks(events, { key: "value" }), "mutual-exclusion")).toBe("vacuous");
  });

  test("fencing tokens rise from owner to owner", () => {
    const turns = (second: number): readonly Event[] =>
      history(
        [0, "acquire", "u1", { client: "n1", fence: 5 }],
        [0, "release", "u2", { client: "n1", fence: 0 }],
        [1, "acquire", "u3", { client: "n2", fence: second }],
      );
    expect(outcome(checkLocks(turns(6), { key: "none" }), "fencing-tokens")).toBe("holds");
    expect(outcome(checkLocks(turns(5), { key: "none" }), "fencing-tokens")).toBe("violated");
    expect(outcome(checkLocks(turns(4), { key: "none" }), "fencing-tokens")).toBe("violated");
  });

  test.each([
    [6, "ok", "holds"],
    [5, "ok", "violated"],
    [3, "ok", "violated"],
    // It may have got the lock first, and lost it before it heard of it.
    [3, "fail", "holds"],
  ] as const)(
    "a waiter gets the token %i after 5, and its release ends with %s: %s",
    (fence, end, verdict) => {
      const waiting = new HistoryBuilder().invoke(0, "acquire").invoke(1, "acquire").ok(0, { fence: 5 });
      waiting.invoke(0, "release").ok(0).ok(1, { fence }).invoke(1, "release")[end](1);
      expect(outcome(checkLocks(waiting.events), "fencing-tokens")).toBe(verdict);
    },
  );
});

describe("what people write", () => {
  /** By the sweep, and by the search for an order. */
  const bothOf = (...lines: readonly Line[]): readonly string[] => [
    exclusion(...lines),
    linearizable(history(...lines), mutex()).verdict,
  ];

  test.each(["lock", "name", "resource", "lock-name", "lockId", "path"])("%s names a lock", (field) => {
    const named = (name: string): Json => ({ [field]: name });
    const [a, b] = [named("a"), named("b")];
    const turns: Line[] = [
      [0, "acquire", a],
      [1, "acquire", b],
      [0, "release", a],
      [1, "acquire", a],
    ];
    expect(bothOf(...turns)).toEqual(["holds", "holds"]);
    expect(bothOf([0, "acquire", named("a")], [1, "acquire", named("a")])).toEqual(["violated", "violated"]);
  });

  test.each(["owner", "client", "client-id", "holderId"])("%s names the holder", (field) => {
    const named = (name: string): Json => ({ [field]: name });
    expect(bothOf([0, "acquire", named("a")], [1, "acquire", named("b")])).toEqual(["violated", "violated"]);
  });

  test.each([
    [true, false],
    [null, ":already-held"],
    [null, { "acquired?": false }],
    [true, null],
    ["OK", null],
    [1, 0],
  ])("%j grants a lock, %j does not", (granted, refused) => {
    const lines = (response: Json): readonly Line[] => [
      [0, "acquire", null, granted],
      [1, "acquire", null, response],
    ];
    expect(bothOf(...lines(refused))).toEqual(["holds", "holds"]);
    expect(bothOf(...lines(granted))).toEqual(["violated", "violated"]);
  });
});

describe("locks that know their owner", () => {
  const once = ownedMutex({ isReentrant: false });
  const again = ownedMutex({ isReentrant: true });
  const by = (client: string): Json => ({ client, fence: 0, uid: "x" });

  test("only the owner releases a lock, and a re-entrant one as often as it was acquired", () => {
    const twice = history(
      [0, "acquire", null],
      [0, "acquire", null],
      [0, "release", null],
      [0, "release", null],
    );
    expect(linearizable(twice, once).verdict).toBe("violated");
    expect(linearizable(twice, again).verdict).toBe("holds");
    const foreign = history([0, "acquire", "u", by("n1")], [1, "release", "v", by("n2")]);
    expect(linearizable(foreign, again).verdict).toBe("violated");
  });

  test("a client that continues as another process releases what it had", () => {
    const builder = new HistoryBuilder().invoke(0, "acquire").ok(0).invoke(0, "release").info(0);
    const { events } = builder.invoke(5, "release").ok(5).invoke(1, "acquire").ok(1);
    expect(linearizable(events, once).verdict).toBe("holds");
  });

  test("a semaphore has as many holders as permits", () => {
    const three = history([0, "acquire", null], [1, "acquire", null], [2, "acquire", null]);
    expect(linearizable(three, semaphore(3)).verdict).toBe("holds");
    expect(linearizable(three, semaphore(2)).verdict).toBe("violated");
    const two = history(
      [0, "acquire", { permits: 2 }],
      [1, "acquire", null, false],
      [0, "release", { permits: 2 }],
    );
    expect(linearizable(two, semaphore(2)).verdict).toBe("holds");
  });
});
