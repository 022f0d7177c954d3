import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Random } from "../../../model/index.ts";
import { type Episode, type Situation, setups, situationOf } from "../../../model/peers/index.ts";
import { resultsFolder } from "../../testing/results-folder.ts";
import { aimsAtKindMax, keptEpisodesFile } from "./kind.ts";
import { Steering, rareFirst } from "./steering.ts";

test("a situation with a rare fact comes before most of those with common facts", () => {
  const sizes = Array.from({ length: 30 }, (_, number) => number);
  const among = (a: number, b: number): Situation =>
    situationOf([
      { kind: "leads-among", voters: a },
      { kind: "votes-among", voters: b },
    ]);
  const rare = among(1, 99);
  const all = [...sizes.flatMap((a) => sizes.map((b) => among(a, b))), rare];
  for (let seed = 0; seed < 20; seed++) {
    const order = rareFirst(all, new Random(seed));
    expect(order).toHaveLength(all.length);
    expect(new Set(order).symmetricDifference(new Set(all)).size).toBe(0);
    expect(order.indexOf(rare)).toBeLessThan(60);
  }
});

const episode: Episode = { setup: setups[0]!, moves: [{ kind: "crashes", server: 2 }] };
const synced = (kind: "follows" | "observes", ending: "crash" | "timeout"): Situation =>
  situationOf([{ kind }, { kind: "sync", mode: "DIFF" }, { kind: "end", ending }]);
const situations = [synced("follows", "crash"), synced("follows", "timeout"), synced("observes", "crash")];
const all = new Map(situations.map((situation) => [situation, episode]));

test("a pass needs each kind of synchronization in each role, but not each situation", () => {
  const steering = new Steering(all, 1, resultsFolder(), () => {});
  const meet = (situation: Situation) => {
    steering.note({ episode, steps: [{ move: undefined, happenings: [], situations: [situation] }] });
    return steering.situations;
  };
  expect(meet(synced("follows", "crash"))).toMatchObject({
    met: 1,
    of: 3,
    hasEachKind: false,
    lacking: ["observes; DIFF"],
  });
  expect(meet(synced("observes", "crash"))).toMatchObject({ met: 2, of: 3, hasEachKind: true });
});

test("a synchronization that would only follow is no kind of its own", () => {
  const planned = situationOf([{ kind: "leads" }, { kind: "planned-sync", mode: "TRUNC" }]);
  const steering = new Steering(new Map([[planned, episode]]), 1, resultsFolder(), () => {});
  expect([steering.situations.hasEachKind, steering.seeksCover]).toEqual([true, false]);
});

test.each([
  ["until it is met", 3, 3, undefined],
  ["a bounded number of times", Infinity, aimsAtKindMax, ["observes; DIFF"]],
])("a lacking kind is tried before all other aims, %s", (_, meetingTry, tries, lacking) => {
  const observing: Episode = { setup: setups[0]!, moves: [{ kind: "loses-power", server: 2 }] };
  const hard = synced("observes", "crash");
  const steering = new Steering(new Map([...all, [hard, observing]]), 1, resultsFolder(), () => {});
  const aims = { follows: 0, observes: 0 };
  while (steering.seeksCover) {
    const [next, continuation] = steering.next();
    expect(continuation).toBeUndefined();
    const role = next.moves === observing.moves ? "observes" : "follows";
    const isMet = ++aims[role] === (role === "observes" ? meetingTry : 1);
    const met = isMet ? [synced(role, "crash")] : [];
    steering.note({ episode: next, steps: [{ move: undefined, happenings: [], situations: met }] });
  }
  expect([aims, steering.situations.lacking]).toEqual([{ follows: 1, observes: tries }, lacking]);
});

test("the next search begins with an episode that has failed", () => {
  const results = resultsFolder();
  const failed: Episode = { setup: setups[1]!, moves: [{ kind: "loses-power", server: 2 }] };
  new Steering(all, 1, results, () => {}).save(new Map([["hangs up", failed]]));
  expect(new Steering(all, 1, results, () => {}).next()).toEqual([failed]);
});

test("kept episodes that cannot be read get a note, and the search continues", () => {
  const results = resultsFolder();
  writeFileSync(join(results, keptEpisodesFile), "[{");
  const notes: string[] = [];
  const [first] = new Steering(all, 1, results, (line) => void notes.push(line)).next();
  expect([first.moves, notes]).toEqual([episode.moves, [expect.stringContaining(keptEpisodesFile)]]);
});
