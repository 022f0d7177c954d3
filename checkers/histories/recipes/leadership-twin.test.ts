import * as fc from "fast-check";
import { expect, test } from "vitest";
import { candidatesPath, guardPath } from "../../../model/recipes/index.ts";
import { type Event, type Json, type Zxid } from "../../../model/index.ts";
import { simulatedHistory } from "../zookeeper/testing/simulated-history.ts";
import { election, outcome } from "./testing/histories.ts";
import { checkLeadership } from "./leadership.ts";

/*
 * The slow twin of checkLeadership. It checks each definition pair by pair, on elections whose clients act
 * at random.
 */

const field = (event: Event, name: string): Json | undefined =>
  (event.value as { readonly [name: string]: Json } | null)?.[name];

function acceptsInOrder(events: readonly Event[]): boolean {
  const shown = events.filter(({ type, f }) => type === "ok" && (f === "setData" || f === "getData"));
  const lists = shown.map((event) => {
    const asked = events.findLast(({ type, index }) => type === "invoke" && index < event.index) as Event;
    const data = String(event.f === "setData" ? field(asked, "data") : field(event, "data"));
    return { event, tokens: data.split(" ").filter(Boolean).map(Number) };
  });
  const rises = lists.every(({ tokens }) =>
    tokens.every((token, i) => token > 0 && tokens.slice(0, i).every((before) => before < token)),
  );
  const inTurn = lists.every(({ event: a, tokens: some }) =>
    lists.every(({ event: b, tokens: others }) => {
      const isBefore = (a.zxid as Zxid) < (b.zxid as Zxid) && some.length > 0 && others.length > 0;
      return !isBefore || (some.at(-1) as Zxid) <= (others.at(-1) as Zxid);
    }),
  );
  return rises && inTurn;
}

const moves = fc.array(
  fc.record({
    client: fc.integer({ min: 1, max: 3 }),
    does: fc.constantFrom("join", "join", "resign", "look", "fence", "fence"),
    wrong: fc.integer({ min: 0, max: 5 }),
  }),
  { maxLength: 24, size: "max" },
);

/** Clients join, resign, look, and append tokens that may be another's. */
function electionOf(list: typeof moves extends fc.Arbitrary<infer Moves> ? Moves : never): readonly Event[] {
  const recorder = election();
  const own = new Map<number, { readonly node: string; readonly token: Zxid }>();
  let [born, tokens] = [0, [] as readonly Zxid[]];
  for (const { client, does, wrong } of list) {
    const mine = own.get(client);
    if (does === "look") recorder.act(client, { op: "getChildren", path: candidatesPath });
    else if (does === "join" && mine === undefined) {
      const token = recorder.create(client, `${candidatesPath}/c-`, "ephemeral-sequential");
      own.set(client, { node: `c-${String(born++).padStart(10, "0")}`, token });
    } else if (mine === undefined) continue;
    else if (does === "resign") {
      recorder.act(client, { op: "delete", path: `${candidatesPath}/${mine.node}`, version: -1 });
      own.delete(client);
    } else if (does === "fence") {
      const last = wrong === 0 ? 1 : mine.token;
      if (last === tokens.at(-1) || (wrong > 2 && last < (tokens.at(-1) ?? 0))) continue;
      tokens = [...tokens, last];
      recorder.act(client, { op: "setData", path: guardPath, data: tokens.join(" "), version: -1 });
    }
  }
  return recorder.builder.events;
}

test("leadership is checked as by trying every pair", async () => {
  const seen = new Map<string, number>();
  const note = (what: string): unknown => seen.set(what, (seen.get(what) ?? 0) + 1);
  await fc.assert(
    fc.property(moves, (list) => {
      const events = electionOf(list);
      const verdicts = checkLeadership(events);
      const fast = outcome(verdicts, "Fencing");
      expect(fast === "violated").toBe(!acceptsInOrder(events));
      note(fast);
      expect(outcome(verdicts, "one-lowest-candidate")).not.toBe("violated");
    }),
    { numRuns: 250, seed: 3 },
  );
  for (const each of ["holds", "violated"]) expect(seen.get(each)).toBeGreaterThan(4);
});

test("a number that was given to a candidate before is found, and no other", () => {
  const found = (defect: object): number =>
    [1, 2, 3, 4, 5].filter((seed) => {
      const options = { seed: seed * 7919, steps: 1500, losses: 20, expiries: 10 };
      const verdicts = checkLeadership(simulatedHistory({ ...options, ...defect }), { candidates: "/d0" });
      return outcome(verdicts, "one-lowest-candidate") === "violated";
    }).length;
  expect(found({})).toBe(0);
  expect(found({ defect: "number-reused" })).toBeGreaterThanOrEqual(3);
});
