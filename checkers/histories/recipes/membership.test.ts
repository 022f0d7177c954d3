import { expect, test } from "vitest";
import { Random } from "../../../model/random.ts";
import { checkMembership } from "./membership.ts";
import { play, playedGroup } from "./testing/played.ts";
import { call, during, numbered } from "./testing/rows.ts";

function longHistory(clients: number, hasEvidence: boolean) {
  const random = new Random(1);
  const luck = () => (random.chance(0.02) ? random.pick(["timeout", "refusal", "loss"]) : "none");
  const moves = Array.from({ length: 2000 }, () => [random.below(clients), luck(), random.below(24)]);
  return play(playedGroup(0, hasEvidence), clients, moves).events;
}

test.each([false, true])("an order is found for 60 clients with stale lists; zxids: %s", (hasEvidence) => {
  const [verdict] = checkMembership(longHistory(60, hasEvidence));
  expect([verdict.verdict, verdict.vacuous]).toEqual(["holds", undefined]);
});

test("two lists that diverge after a long history are named", () => {
  const before = longHistory(24, false);
  const lists = ["x", "y"].map((name) => call("members", null, [name], { process: `reader-${name}` }));
  const names = Array.from({ length: 24 }, (_, client) => call("leave", `m${client}`));
  const joins = during(call("join", "x"), call("join", "y").toSpliced(1, 0, ...lists.flat()));
  const events = numbered([
    before,
    ...names,
    joins,
    call("leave", "x", "x", { process: "client-9" }),
    call("leave", "y"),
  ]);
  const first = before.length + 2 * names.length + 3;
  expect(checkMembership(events)).toMatchObject([
    { verdict: "violated", findings: [{ kind: "members-diverge", events: [first, first + 1, first + 2] }] },
  ]);
});

test.each([
  [2, { verdict: "violated", findings: [{ kind: "members-diverge", events: [5, 6, 7] }] }],
  [3, { verdict: "holds" }],
])("a list at zxid 2 lacks an unanswered join, and one at zxid %i has it", (zxid, verdict) => {
  const events = numbered([
    call("join", "a", "a", { zxid: 1 }),
    call("join", "b", "b", { process: "client-1", type: "info" }),
    call("members", null, ["a"], { process: "client-2", zxid: 2 }),
    call("members", null, ["a", "b"], { process: "client-3", zxid }),
  ]);
  expect(checkMembership(events)).toMatchObject([verdict]);
});

test.each([
  [1, ["a", "b"], { type: "info" }, "violated"],
  [2, ["a", "b"], { type: "info" }, "holds"],
  [2, ["a"], { zxid: 2 }, "violated"],
  [3, ["a"], { zxid: 2 }, "holds"],
])("a list at zxid %i with %j, after a join at zxid 1 and one with %j: %s", (zxid, list, ending, verdict) => {
  const events = numbered([
    call("join", "a", "a", { zxid: 1 }),
    call("join", "b", "b", { process: "client-1", ...ending }),
    call("members", null, list, { process: "client-2", zxid }),
  ]);
  expect(checkMembership(events)).toMatchObject([{ verdict }]);
});
