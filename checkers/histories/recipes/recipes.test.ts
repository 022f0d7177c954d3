import { describe, expect, test } from "vitest";
import { candidatesPath, guardPath } from "../../../model/recipes/index.ts";
import { type Event, HistoryBuilder, type Json } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkBarriers } from "./barriers.ts";
import { checkQueue } from "./queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { election, type ElectionRecorder, outcome } from "./testing/histories.ts";
import { checkLeadership } from "./leadership.ts";
import { checkLocks } from "./locks.ts";
import { checkMembership } from "./membership.ts";
import { namedChecks } from "./named.ts";
import { checkAs } from "./testing/recorded.ts";

describe("leadership", () => {
  function handOver(early: boolean): ElectionRecorder {
    const r = election();
    const one = r.create(1, `${candidatesPath}/a-candidate-`, "ephemeral-sequential");
    const two = r.create(2, `${candidatesPath}/b-candidate-`, "ephemeral-sequential");
    r.claim(1, true);
    r.act(1, { op: "setData", path: guardPath, data: `${one}`, version: -1 });
    if (!early) {
      r.claim(1, false);
      r.act(1, { op: "delete", path: `${candidatesPath}/a-candidate-0000000000`, version: -1 });
    }
    r.act(2, { op: "getChildren", path: candidatesPath });
    r.claim(2, true);
    r.act(2, { op: "setData", path: guardPath, data: `${one} ${two}`, version: -1 });
    return r;
  }

  test("a hand-over keeps the guarantees", () => {
    const verdicts = checkLeadership(handOver(false).builder.events);
    for (const { verdict } of verdicts) expect(verdict).toBe("holds");
  });

  test("a leader that was not the lowest when it began to lead is found", () => {
    const verdicts = checkLeadership(handOver(true).builder.events);
    expect(outcome(verdicts, "OneLeader")).toBe("violated");
  });

  test("an older token after a newer one is found", () => {
    const r = handOver(false);
    r.act(1, { op: "setData", path: guardPath, data: "5", version: -1 });
    expect(outcome(checkLeadership(r.builder.events), "Fencing")).toBe("violated");
  });

  test("a token list that decreases, and one that is malformed, are found", () => {
    for (const data of ["9 8", "x"]) {
      const r = election();
      r.act(1, { op: "setData", path: guardPath, data, version: -1 });
      expect(outcome(checkLeadership(r.builder.events), "Fencing")).toBe("violated");
    }
  });
});

describe("locks", () => {
  test("a lock is held only until it is lost", () => {
    const two = (lost: boolean): Verdict[] => {
      const builder = new HistoryBuilder().invoke("a", "acquire").ok("a");
      if (lost) builder.add({ process: "a", type: "info", f: "lost", value: null });
      return checkLocks(builder.invoke("b", "acquire").ok("b").events);
    };
    expect(outcome(two(true), "mutual-exclusion")).toBe("holds");
    expect(outcome(two(false), "mutual-exclusion")).toBe("violated");
  });
});

describe("queues, ids, barriers, membership", () => {
  function queueOf(...taken: Json[]): Event[] {
    const builder = new HistoryBuilder();
    for (const value of [1, 2]) builder.invoke(0, "enqueue", value).ok(0);
    for (const value of taken) builder.invoke(1, "dequeue").ok(1, value);
    return [...builder.events];
  }

  test("a queue gives each element once, in order, and loses none", () => {
    const good = checkQueue(queueOf(1, 2, null));
    expect([outcome(good, "queue-elements"), outcome(good, "queue-order")]).toEqual(["holds", "holds"]);
    expect(outcome(checkQueue(queueOf(1, 1)), "queue-elements")).toBe("violated");
    expect(outcome(checkQueue(queueOf(3)), "queue-elements")).toBe("violated");
    expect(outcome(checkQueue(queueOf(1, null)), "queue-elements")).toBe("violated");
    expect(outcome(checkQueue(queueOf(2, 1)), "queue-order")).toBe("violated");
  });

  test("a queue that was drained has returned every element", () => {
    const drained = (...lists: Json[]): Verdict[] => {
      const builder = new HistoryBuilder();
      for (const value of [1, 2]) builder.invoke(0, "enqueue", value).ok(0);
      for (const list of lists) builder.invoke(1, "drain").ok(1, list);
      return checkQueue(builder.events);
    };
    const outcomes = (verdicts: Verdict[]): string[] =>
      ["queue-elements", "queue-order"].map((name) => outcome(verdicts, name));
    expect(outcomes(drained([1, 2], []))).toEqual(["holds", "holds"]);
    expect(outcomes(drained([1]))).toEqual(["violated", "violated"]);
    expect(outcomes(drained([], [1, 2]))).toEqual(["holds", "violated"]);
    expect(outcomes(drained([2, 1]))).toEqual(["holds", "violated"]);
  });

  test("two clients that drain a queue at once may share its elements", () => {
    const shared = (one: Json, other: Json): string => {
      const builder = new HistoryBuilder();
      for (const value of [1, 2, 3]) builder.invoke(0, "enqueue", value).ok(0);
      builder.invoke(1, "drain").invoke(2, "drain").ok(1, one).ok(2, other);
      return outcome(checkQueue(builder.events), "queue-order");
    };
    expect(shared([1, 3], [2])).toBe("holds");
    expect(shared([3, 1], [2])).toBe("violated");
  });

  test("ids are unique, and increase if that is required", () => {
    const ids = (...values: Json[]): Event[] => {
      const builder = new HistoryBuilder();
      for (const value of values) builder.invoke(0, "generate").ok(0, value);
      return [...builder.events];
    };
    expect(outcome(checkUniqueIds(ids(1, 2, 3)), "unique-ids")).toBe("holds");
    expect(outcome(checkUniqueIds(ids(1, 2, 1)), "unique-ids")).toBe("violated");
    expect(outcome(checkUniqueIds(ids("a-1", "a-3"), { increasing: true }), "increasing-ids")).toBe("holds");
    expect(outcome(checkUniqueIds(ids("a-3", "a-1"), { increasing: true }), "increasing-ids")).toBe(
      "violated",
    );
  });

  test("nobody passes a barrier before all have arrived", () => {
    const barrier = (early: boolean): Event[] => {
      const value = { barrier: "b", size: 2 };
      const builder = new HistoryBuilder().invoke(0, "enter", value);
      if (early) builder.ok(0);
      builder.invoke(1, "enter", value);
      if (!early) builder.ok(0);
      return [...builder.ok(1).events];
    };
    expect(outcome(checkBarriers(barrier(false)), "double-barrier")).toBe("holds");
    expect(outcome(checkBarriers(barrier(true)), "double-barrier")).toBe("violated");
  });

  test("a list of members holds nobody who never joined", () => {
    const members = (...list: Json[]): Event[] => [
      ...new HistoryBuilder().invoke(0, "join", "a").ok(0).invoke(1, "members").ok(1, list).events,
    ];
    expect(outcome(checkMembership(members("a")), "membership")).toBe("holds");
    expect(outcome(checkMembership(members("a", "b")), "membership")).toBe("violated");
  });

  test("a list of members holds nobody who was known to have left", () => {
    const members = (build: (builder: HistoryBuilder) => HistoryBuilder): string => {
      const joined = new HistoryBuilder().invoke(0, "join", "a").ok(0);
      return outcome(checkMembership(build(joined).events), "membership");
    };
    const list = (builder: HistoryBuilder, process: number, ...names: Json[]): HistoryBuilder =>
      builder.invoke(process, "members").ok(process, names);
    // Known to the session itself.
    expect(members((b) => list(b.invoke(0, "leave", "a").ok(0), 0, "a"))).toBe("violated");
    // Known to a session that sees a member that joined later.
    const later = (b: HistoryBuilder): HistoryBuilder =>
      b.invoke(0, "leave", "a").ok(0).invoke(0, "join", "b").ok(0);
    expect(members((b) => list(later(b), 1, "a", "b"))).toBe("violated");
    expect(members((b) => list(later(b), 1, "a"))).toBe("holds");
    // Known to a session that saw it leave.
    expect(members((b) => list(list(list(b, 1, "a"), 1), 1, "a"))).toBe("violated");
    expect(members((b) => list(list(b, 1, "a"), 1))).toBe("holds");
  });

  test("a lock is held only until another process reports it lost", () => {
    const builder = new HistoryBuilder().invoke(1, "acquire").ok(1);
    builder.add({ process: "losses", type: "info", f: "lost", value: { process: 1 } });
    const { events } = builder.invoke(2, "acquire").ok(2);
    expect(outcome(checkLocks(events), "mutual-exclusion")).toBe("holds");
  });

  const recipes = namedChecks;

  test.each(recipes)("$name refuses an operation that it does not know", ({ name }) => {
    const { events } = new HistoryBuilder().invoke(0, "wibble", 1).ok(0);
    expect(() => checkAs(name, events)).toThrow(`event 0: ${name} knows no operation "wibble", only `);
  });

  test("a client may come back to a barrier as another process", () => {
    const enter = (crashed: HistoryBuilder): string =>
      outcome(checkBarriers(crashed.invoke(5, "enter", "b").ok(5).events), "double-barrier");
    const through = new HistoryBuilder().invoke(0, "enter", { barrier: "b", size: 2 });
    const both = through.invoke(1, "enter", { barrier: "b", size: 2 }).ok(1);
    expect(enter(both.info(0))).toBe("holds");
    expect(outcome(checkBarriers(both.events.filter(({ type }) => type !== "info")), "double-barrier")).toBe(
      "unknown",
    );
  });

  test("Jepsen's independent keys are checked separately", () => {
    const { events } = new HistoryBuilder()
      .invoke(0, "enqueue", ["x", 1])
      .ok(0)
      .invoke(0, "enqueue", ["y", 2])
      .ok(0)
      .invoke(1, "dequeue", ["y", null])
      .ok(1, ["y", 2])
      .invoke(0, "dequeue", ["x", null])
      .ok(0, ["x", 2]);
    expect(checkAs("recipe-queue", events.slice(0, 6)).map(({ verdict }) => verdict)).toEqual([
      "holds",
      "holds",
    ]);
    expect(checkAs("recipe-queue", events)[0]).toMatchObject({
      verdict: "violated",
      findings: [{ kind: "dequeued-before-enqueue", events: [6, 7] }],
    });
  });

  test("a recipe is checked alongside the ZooKeeper calls that it consists of", () => {
    const builder = new HistoryBuilder().invoke(0, "acquire").ok(0);
    builder.add({ process: 1, type: "invoke", f: "create", value: null, session: "0x1" });
    const [verdict] = checkAs("lock", builder.events);
    expect(verdict).toMatchObject({ verdict: "holds", counts: { "calls of ZooKeeper not checked": 1 } });
  });

  test.each(recipes)("$name says nothing about a history without responses", ({ name, check }) => {
    const calls: { readonly [name: string]: string } = {
      lock: "acquire",
      "recipe-queue": "enqueue",
      barrier: "enter",
      membership: "join",
    };
    const { events } = new HistoryBuilder().invoke(0, calls[name] ?? "generate", 1).info(0);
    for (const { verdict, vacuous } of check(events))
      expect(vacuous === true || verdict === "unknown").toBe(true);
  });

  test("a refused element is not in a queue, and null does not count as a repeated id", () => {
    const builder = new HistoryBuilder()
      .invoke(0, "enqueue", 1)
      .ok(0, false)
      .invoke(1, "dequeue")
      .ok(1, null);
    expect(outcome(checkAs("recipe-queue", builder.events), "queue-elements")).toBe("holds");
    const ids = new HistoryBuilder().invoke(0, "generate").ok(0, null).invoke(0, "generate").ok(0, null);
    expect(outcome(checkUniqueIds(ids.events), "unique-ids")).toBe("vacuous");
  });

  test("every check by name is vacuous on an empty history", () => {
    for (const { name, check } of namedChecks) {
      for (const verdict of check([])) {
        if (verdict.name === "queue-order") continue;
        expect([name, verdict.name, verdict.vacuous]).toEqual([name, verdict.name, true]);
      }
    }
  });
});
