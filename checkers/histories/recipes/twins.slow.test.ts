import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type Call,
  type Event,
  HistoryBuilder,
  type Json,
  type Operation,
  pairOperations,
  type SequentialSpecification,
} from "../../../model/index.ts";
import { operationsOf } from "../linearizability/operations.ts";
import { isLinearizableSlowly } from "../linearizability/testing/slow-twin.ts";
import { checkBarriers } from "./barriers.ts";
import { checkQueue } from "./queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { endings, histories, type ScriptedCall, outcome } from "./testing/histories.ts";
import { checkLocks } from "./locks.ts";
import { checkMembership } from "./membership.ts";

/*
 * Compares the recipes' checkers with slow twins, which apply the definitions by brute force to small
 * histories. Each comparison counts both outcomes, so that none passes vacuously.
 */
class Tally {
  holds = 0;
  violated = 0;

  /** Records the outcomes of both and expects them to be equal. */
  compare(fast: string, slow: boolean): void {
    expect(fast === "violated" ? "violated" : "holds").toBe(slow ? "holds" : "violated");
    if (slow) this.holds++;
    else this.violated++;
  }

  expectBoth(least: number): void {
    expect(Math.min(this.holds, this.violated)).toBeGreaterThan(least);
  }
}

const completedAt = ({ completion }: Operation): number =>
  completion?.type === "ok" ? completion.index : Infinity;

describe("locks", () => {
  /** Who holds which lock: "process lock r|w". */
  type Holders = readonly string[];

  /**
   * Locks that know their holders: acquire waits for others who exclude it, release gives back one of the
   * caller's.
   */
  const owned: SequentialSpecification<Holders> = {
    name: "owned locks",
    initial: [],
    key: (holders) => holders.join(),
    step(holders, { f, argument }: Call) {
      const [owner, { lock }] = argument as unknown as [string, { lock: string }];
      const kind = f.endsWith("-read") ? "r" : "w";
      const own = holders.indexOf(`${owner} ${lock} ${kind}`);
      if (f.startsWith("release")) return own === -1 ? [] : [holders.toSpliced(own, 1)];
      const excludes = (each: string): boolean => {
        const [holder, other, held] = each.split(" ");
        return holder !== owner && other === lock && (kind === "w" || held === "w");
      };
      return holders.some(excludes) ? [] : [[...holders, `${owner} ${lock} ${kind}`].sort()];
    },
  };

  const kinds = fc.constantFrom("acquire-read", "acquire-write", "release-read", "release-write");
  const locks = fc.constantFrom("a", "b").map((lock) => ({ lock }));
  const moves = fc
    .tuple(fc.nat(2), kinds, locks, endings)
    .map(([process, f, value, ends]): ScriptedCall => ({ process, f, value, ends, response: undefined }));

  /**
   * The history as one of owned locks. Releases that failed, or of locks that the caller does not hold, are
   * dropped. An unanswered release is treated as answered, because its lock counts as lost.
   */
  function asOwned(events: readonly Event[]): Event[] {
    const held: string[] = [];
    const dropped = new Set<number>();
    for (const event of events) {
      const [action, kind] = event.f.split("-") as [string, string];
      const key = `${event.process} ${JSON.stringify(event.value)} ${kind}`;
      if (action === "acquire" && event.type === "ok") held.push(key);
      if (action !== "release" || event.type !== "invoke") continue;
      const completion = events.find(
        (other) => other.process === event.process && other.type !== "invoke" && other.index > event.index,
      );
      if (held.includes(key) && completion?.type !== "fail") {
        held.splice(held.indexOf(key), 1);
        continue;
      }
      dropped.add(event.index).add(completion?.index ?? -1);
    }
    return events
      .filter(({ index }) => !dropped.has(index))
      .map((event) => ({
        ...event,
        type: event.f.startsWith("release") && event.type !== "invoke" ? "ok" : event.type,
        value: [`${event.process}`, event.value],
      }));
  }

  test("certain holds do not overlap if and only if there is an order of all turns", async () => {
    const tally = new Tally();
    await fc.assert(
      fc.property(histories(moves, 9), (events) => {
        const slow = isLinearizableSlowly(operationsOf(asOwned(events)), owned);
        const fast = outcome(checkLocks(events), "mutual-exclusion");
        // An owner that acquired a lock twice and released it once may have given it back completely.
        tally.compare(fast === "unknown" ? "violated" : fast, slow);
      }),
      { numRuns: 600, seed: 3 },
    );
    tally.expectBoth(40);
  });
});

describe("barriers", () => {
  const moves = (f: "enter" | "leave"): fc.Arbitrary<ScriptedCall> =>
    fc.tuple(fc.nat(3), endings).map(([process, ends]) => {
      return { process, f, value: { barrier: "b", size: 2 }, ends, response: undefined };
    });

  /**
   * True if the operations can be assigned to rounds. Each round that somebody passed needs two, both on
   * time.
   */
  function hasRounds(operations: readonly Operation[]): boolean {
    const deal = (at: number, rounds: readonly (readonly Operation[])[]): boolean => {
      const operation = operations[at];
      if (operation === undefined) return rounds.every(isWhole);
      if (completedAt(operation) === Infinity && deal(at + 1, rounds)) return true;
      return [...rounds, []].some((round, number) => {
        if (round.length === 2) return false;
        const dealt = [...rounds.slice(0, number), [...round, operation], ...rounds.slice(number + 1)];
        return deal(at + 1, dealt);
      });
    };
    return deal(0, []);
  }

  function isWhole(round: readonly Operation[]): boolean {
    const through = Math.min(...round.map(completedAt));
    if (through === Infinity) return true;
    return round.length === 2 && round.every(({ invocation }) => invocation.index < through);
  }

  test.each(["enter", "leave"] as const)(
    "%s: the sweep agrees with trying all possible rounds",
    async (f) => {
      const tally = new Tally();
      await fc.assert(
        fc.property(histories(moves(f), 9), (events) => {
          const operations = pairOperations(events).filter(({ completion }) => completion?.type !== "fail");
          const fast = outcome(checkBarriers(events), "double-barrier");
          // A client whose operation was not answered may come back as another process.
          const isDoubted =
            fast === "unknown" && operations.some(({ completion }) => completion?.type !== "ok");
          tally.compare(isDoubted ? "violated" : fast, hasRounds(operations));
        }),
        { numRuns: 300, seed: 3 },
      );
      tally.expectBoth(20);
    },
  );

  /** The same for any size, where a refused entry counts until its process tries again. */
  function hasRoundsWithRefusals(operations: readonly Operation[], size: number): boolean {
    const hasPassed = ({ completion }: Operation): boolean => completion!.value !== false;
    const endOf = (operation: Operation): number => {
      if (hasPassed(operation)) return completedAt(operation);
      const later = operations.slice(operations.indexOf(operation) + 1);
      return later.find(({ process }) => process === operation.process)?.invocation.index ?? Infinity;
    };
    const deal = (left: readonly Operation[], round: readonly Operation[]): boolean => {
      if (round.length === 0 || round.length === size) {
        const first = left.find(hasPassed);
        return first === undefined || deal(left.toSpliced(left.indexOf(first), 1), [first]);
      }
      const meets = (one: Operation): boolean =>
        round.every((other) => one.invocation.index < endOf(other) && other.invocation.index < endOf(one));
      return left.some((next, at) => meets(next) && deal(left.toSpliced(at, 1), [...round, next]));
    };
    return deal(operations, []);
  }

  test.each([2, 3])("with refusals and size %i, the sweep agrees with trying all rounds", async (size) => {
    const attempts = fc.tuple(fc.nat(3), fc.boolean()).map(([process, response]): ScriptedCall => ({
      process,
      f: "enter",
      value: { barrier: "b", size },
      ends: "ok",
      response,
    }));
    const tally = new Tally();
    await fc.assert(
      fc.property(histories(attempts, 12), (events) => {
        const fast = outcome(checkBarriers(events), "double-barrier");
        // A retry is doubted.
        tally.compare(
          fast === "unknown" ? "violated" : fast,
          hasRoundsWithRefusals(pairOperations(events), size),
        );
      }),
      { numRuns: 1500, seed: 3 },
    );
    tally.expectBoth(200);
  });
});

describe("queues", () => {
  const values = fc.constantFrom(1, 2, null);
  const moves = fc
    .tuple(fc.nat(2), fc.constantFrom("enqueue", "dequeue"), values, endings)
    .map(([process, f, value, ends]): ScriptedCall => {
      return f === "enqueue"
        ? { process, f, value: value ?? 1, ends, response: undefined }
        : { process, f, value: null, ends, response: value };
    });

  /**
   * A bag, in which nothing has an order and nothing is missed: any element may be taken out, at any time.
   */
  const bag: SequentialSpecification<readonly Json[]> = {
    name: "bag",
    initial: [],
    key: (elements) => JSON.stringify(elements),
    step(elements, { f, argument, result }) {
      if (f === "enqueue") return [[...elements, argument]];
      if (result === undefined || result === null) return [elements];
      const at = elements.indexOf(result);
      return at === -1 ? [] : [elements.toSpliced(at, 1)];
    },
  };

  /** The same, but the bag must be empty when it was last found empty. An unanswered dequeue may take one. */
  function losesSome(events: readonly Event[]): boolean {
    const operations = pairOperations(events).filter(({ completion }) => completion?.type !== "fail");
    const dequeues = operations.filter(({ f }) => f === "dequeue");
    const empty = dequeues.findLast(
      ({ completion }) => completion?.type === "ok" && completion.value === null,
    );
    if (empty === undefined) return false;
    const left = [1, 2].flatMap((value) => {
      const isIn = (each: Operation): boolean =>
        each.f === "enqueue" && each.invocation.value === value && completedAt(each) < empty.invocation.index;
      const isOut = (each: Operation): boolean =>
        each.f === "dequeue" && each.completion?.type === "ok" && each.completion.value === value;
      return operations.filter(isIn).slice(operations.filter(isOut).length);
    });
    return left.length > dequeues.filter((each) => completedAt(each) === Infinity).length;
  }

  test("elements come out as from a bag, and none is lost", async () => {
    const tally = new Tally();
    await fc.assert(
      fc.property(histories(moves, 8), (events) => {
        const slow = isLinearizableSlowly(operationsOf(events), bag) && !losesSome(events);
        tally.compare(outcome(checkQueue(events), "queue-elements"), slow);
      }),
      { numRuns: 400, seed: 3 },
    );
    tally.expectBoth(40);
  });
});

describe("unique ids", () => {
  const ids = fc.oneof(
    fc.integer({ min: -2, max: 12 }),
    fc.integer({ min: 0, max: 12 }).map((number) => `id-${number}`),
  );
  const moves = fc.tuple(fc.nat(2), ids, endings).map(([process, response, ends]): ScriptedCall => ({
    process,
    f: "generate",
    value: null,
    response,
    ends,
  }));
  const numberOf = (value: Json | undefined): number =>
    typeof value === "number" ? value : Number(String(value).slice(3));

  test("agree with comparing every pair, for uniqueness and for order", async () => {
    const [unique, increasing] = [new Tally(), new Tally()];
    await fc.assert(
      fc.property(histories(moves, 5), (events) => {
        const given = pairOperations(events).filter((each) => completedAt(each) !== Infinity);
        const pairs = given.flatMap((a) => given.filter((b) => b !== a).map((b) => [a, b] as const));
        const verdicts = checkUniqueIds(events, { increasing: true });
        unique.compare(
          outcome(verdicts, "unique-ids"),
          pairs.every(([a, b]) => a.completion?.value !== b.completion?.value),
        );
        increasing.compare(
          outcome(verdicts, "increasing-ids"),
          pairs.every(([a, b]) => {
            const follows = completedAt(a) < b.invocation.index;
            return !follows || numberOf(a.completion?.value) < numberOf(b.completion?.value);
          }),
        );
      }),
      { numRuns: 400, seed: 3 },
    );
    unique.expectBoth(20);
    increasing.expectBoth(20);
  });

  test("ids beyond the safe integers keep their order, and those without one are refused", () => {
    const give = (...responses: Json[]): Event[] =>
      responses.flatMap((value, at) => [
        { index: 2 * at, time: 2 * at, process: 0, type: "invoke", f: "generate", value: null },
        { index: 2 * at + 1, time: 2 * at + 1, process: 0, type: "ok", f: "generate", value },
      ]);
    const evaluate = (...responses: Json[]): string =>
      outcome(checkUniqueIds(give(...responses), { increasing: true }), "increasing-ids");
    expect(evaluate("n-9007199254740993", "n-9007199254740994")).toBe("holds");
    expect(evaluate("n-9007199254740994", "n-9007199254740993")).toBe("violated");
    expect(() => evaluate("one")).toThrow("event 1: the id");
    expect(() => evaluate(1.5)).toThrow("event 1: the id");
  });
});

describe("membership", () => {
  const names = fc.constantFrom("a", "b");
  const lists = fc.subarray(["a", "b"]);
  const moves = fc
    .tuple(fc.nat(2), fc.constantFrom("join", "leave", "members", "members"), names, lists, endings)
    .map(([process, f, name, list, ends]): ScriptedCall => {
      return f === "members"
        ? { process, f, value: null, response: list, ends }
        : { process, f, value: name, response: undefined, ends };
    });

  /**
   * True if some order of the joins and leaves explains the lists. The order must fit real time, and may
   * include any subset of the unanswered operations. Each list shows the state after a prefix of it. That
   * prefix has no operation that began later, and has everything that the session had written or seen.
   * Members may disappear at any time, but cannot come back by themselves.
   */
  function isExplainable(events: readonly Event[]): boolean {
    const operations = pairOperations(events).filter(({ completion }) => completion?.type !== "fail");
    const writes = operations.filter(({ f }) => f !== "members");
    const reads = operations.filter((each) => each.f === "members" && completedAt(each) !== Infinity);
    return orders(writes).some((order) => fits(order, reads, writes));
  }

  function orders(left: readonly Operation[]): Operation[][] {
    const whole: Operation[][] = left.every((each) => completedAt(each) === Infinity) ? [[]] : [];
    return left.reduce((found, first) => {
      if (left.some((other) => completedAt(other) < first.invocation.index)) return found;
      return [...found, ...orders(left.filter((each) => each !== first)).map((rest) => [first, ...rest])];
    }, whole);
  }

  function fits(
    order: readonly Operation[],
    reads: readonly Operation[],
    writes: readonly Operation[],
  ): boolean {
    const processes = [...new Set(reads.map(({ process }) => process))];
    return processes.every((process) => {
      const own = writes.filter((each) => each.process === process && order.includes(each));
      const rest = reads.filter((each) => each.process === process);
      return canShow(order, rest, own, 0, new Set());
    });
  }

  /** `gone`: joins (by their place in the order) that the session has seen to be over. */
  function canShow(
    order: readonly Operation[],
    reads: readonly Operation[],
    own: readonly Operation[],
    from: number,
    gone: ReadonlySet<number>,
  ): boolean {
    const [read, ...rest] = reads;
    if (read === undefined) return true;
    const listed = read.completion?.value as readonly Json[];
    const written = own.filter((each) => completedAt(each) < read.invocation.index);
    const least = Math.max(from, ...written.map((each) => order.indexOf(each) + 1));
    for (let cut = least; cut <= order.length; cut++) {
      const seen = order.slice(0, cut);
      if (seen.some(({ invocation }) => invocation.index > completedAt(read))) break;
      const standing = new Map<Json, number>();
      seen.forEach(({ f, invocation }, at) =>
        f === "join" ? standing.set(invocation.value, at) : standing.delete(invocation.value),
      );
      if (!listed.every((name) => standing.has(name) && !gone.has(standing.get(name) as number))) continue;
      // A member that joined earlier and is not listed is gone, up to this join.
      const over = new Set(gone);
      seen.forEach(({ f, invocation }, at) => {
        if (f === "join" && !listed.includes(invocation.value)) over.add(at);
      });
      if (canShow(order, rest, own, cut, over)) return true;
    }
    return false;
  }

  test("blames no list that some order of joins and leaves explains, and accepts hardly any other", async () => {
    let [explained, found, missed] = [0, 0, 0];
    await fc.assert(
      fc.property(histories(moves, 8), (events) => {
        const isFound = outcome(checkMembership(events), "membership") === "violated";
        if (isExplainable(events)) {
          expect(isFound).toBe(false);
          explained++;
        } else if (isFound) found++;
        else missed++;
      }),
      { numRuns: 1500, seed: 3 },
    );
    expect(Math.min(explained, found)).toBeGreaterThan(250);
    expect(missed).toBeLessThan(found / 100);
  });

  test("with zxids, lists are compared with the state at their own zxid", async () => {
    interface Write {
      readonly f: "join" | "leave";
      readonly name: string;
    }
    const writes = fc.array(fc.record<Write>({ f: fc.constantFrom("join", "leave"), name: names }), {
      minLength: 1,
      maxLength: 8,
    });
    const tally = new Tally();
    await fc.assert(
      fc.property(writes, lists, fc.nat(8), (all, listed, at) => {
        const builder = new HistoryBuilder();
        const standing = new Set<Json>();
        const zxid = 1 + (at % all.length);
        for (const [before, { f, name }] of all.entries()) {
          builder.invoke(0, f, name).ok(0, name, { session: "0x1", zxid: before + 1 });
          if (before >= zxid) continue;
          if (f === "join") standing.add(name);
          else standing.delete(name);
        }
        builder.invoke(1, "members").ok(1, listed, { session: "0x2", zxid });
        const slow = listed.every((name) => standing.has(name));
        tally.compare(outcome(checkMembership(builder.events), "membership"), slow);
      }),
      { numRuns: 400, seed: 3 },
    );
    tally.expectBoth(40);
  });
});
