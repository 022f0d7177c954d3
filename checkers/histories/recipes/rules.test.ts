import { expect, test } from "vitest";
import { type RecipeKind, recipeKinds } from "../../../model/findings/index.ts";
import { type Event, type Json, watchEventDraft } from "../../../model/index.ts";
import { candidatesPath, guardPath, oneLeader, settlingDraft } from "../../../model/recipes/index.ts";
import {
  checkBarriers,
  checkClaimedTokens,
  checkCurrentMembers,
  checkCasBySearch,
  checkExits,
  checkFinalMembers,
  checkGuardReaders,
  checkGuardWriters,
  checkHerd,
  checkHolders,
  checkLeadership,
  checkMembership,
  checkOwnEphemerals,
  checkProgress,
  checkSetBySearch,
  checkUniqueIds,
  checkWritesBySearch,
} from "./index.ts";
import { dataRules, finalData, finalList } from "./testing/data-rules.ts";
import { type ElectionRecorder, election } from "./testing/histories.ts";
import { type RecipeScript, type RecipeRule, call, during, ending, testRules } from "./testing/rows.ts";

/** What a program says at a second. Its session timeout is 4 s. */
const says = (second: number, program: number, f: string, value: Json = null): RecipeScript => [
  { process: `program-${program}`, type: "info", f, value, time: second * 1e9 },
];
const started = says(0, 0, "program", { command: "x", sessionMs: 4000 });
const holds = (second: number, program: number): RecipeScript => says(second, program, "believes");
const ends = (second: number, program = 0): RecipeScript => says(second, program, "believes-no-more");
const next = (program, f, value): RecipeScript => [{ process: `program-${program}`, type: "info", f, value }];
const token = (number: number, program = 0): RecipeScript => next(program, "believes", { token: number });
/** Client 0 asks, and another one claims the token 2 first. */
const waited = [...says(0, 0, "session", "0x1"), ...call("acquire").toSpliced(1, 0, ...token(2, 1))];
const writesIn = (session: string): RecipeScript =>
  call("setData", { path: "/a", data: "", version: -1 }, undefined, { process: 1, zxid: 9 }).map((event) => ({
    ...event,
    session,
  }));

/** Events 0 to 11 set up an election. Candidate 1 has the token 5, and candidate 2 has 6. */
function elected(...steps: readonly Move[]): RecipeScript {
  const recorder = election();
  for (const process of [1, 2]) recorder.create(process, `${candidatesPath}/n-`, "ephemeral-sequential");
  for (const step of steps) step(recorder);
  return recorder.builder.events;
}
type Move = (recorder: ElectionRecorder) => unknown;
const resigns: Move = (r) => r.act(1, { op: "delete", path: `${candidatesPath}/n-0000000000`, version: -1 });
const looks: Move = (r) => r.act(2, { op: "getData", path: guardPath });
const writes =
  (data: string, path = guardPath, version = -1): Move =>
  (r) =>
    r.act(1, { op: "setData", path, data, version });
const locks =
  (f: string): Move =>
  (r) =>
    r.builder.invoke("client-2", f, "l").ok("client-2", "l", { session: "0x3" });
const lives: Move = (r) => r.create(2, "/alive");

const woken = (
  session: string,
  path = "/l/n-0000000001",
  type: "NodeDeleted" | "NodeCreated" = "NodeDeleted",
): RecipeScript => [watchEventDraft({ type, path, zxid: 7 }, { session, server: "s1", process: 1 })];
const twice = (...event: [string, "NodeCreated"?]): RecipeScript => [
  ...woken("0x1", ...event),
  ...woken("0x2", ...event),
];
const [enter, leave] = [call("enter", { barrier: "b", size: 2 }), call("leave", { barrier: "b", size: 2 })];
const settling: RecipeScript = [{ ...settlingDraft("settling"), time: 10e9 }];
const settled = (hindrance?: string): RecipeScript => [
  { ...settlingDraft("settled", hindrance), time: 20e9 },
];
const givesUp = ending("info", call("enqueue"));
const waits = (second: number): RecipeScript =>
  ending("open", call("acquire", null, null, { time: second * 1e9 }));

const [joins, leaves] = [call("join", "a"), call("leave", "a")];
const members = (listed: Json, end?: Partial<Event>): RecipeScript => call("members", null, listed, end);
const other = { process: "client-1" };
const bothJoin = (...lists: readonly RecipeScript[]): RecipeScript =>
  during(joins, call("join", "b", "b", { process: 8 }).toSpliced(1, 0, ...lists.flat()));
const caughtUp = (...listed: readonly string[]): RecipeScript => call("catch-up", null, listed);
const gone = says(10, 0, "gone", "a");

const rules: Record<RecipeKind, RecipeRule> = {
  ...dataRules,
  "two-holders": [
    (events) => checkHolders(events, oneLeader),
    [
      "before a session can expire",
      "OneLeader: two-holders 1,2,3",
      started,
      holds(9, 0),
      holds(9.9, 1),
      ends(10),
    ],
    [
      "after a quarter of its timeout",
      "ok 2; overlaps with a zombie (1)",
      started,
      holds(9, 0),
      holds(10, 1),
      ends(11),
    ],
    ["in turn", "ok 2", started, holds(9, 0), ends(9), holds(9, 1), holds(9, 1)],
    [
      "it was cut off just before",
      "ok 2; overlaps with a zombie (1)",
      started,
      says(1, 0, "cut"),
      says(5, 0, "mended"),
      holds(9, 0),
      holds(9, 1),
    ],
    [
      "long before, or afterwards",
      "OneLeader: two-holders 3,4",
      started,
      says(1, 0, "cut"),
      says(4, 0, "killed"),
      holds(9, 0),
      holds(9, 1),
      says(10, 0, "cut"),
    ],
    [
      "its link was mended long before",
      "OneLeader: two-holders 3,4",
      started,
      says(1, 0, "cut"),
      says(2, 0, "mended"),
      holds(9, 0),
      holds(9, 1),
    ],
    [
      "it was killed while it was frozen",
      "OneLeader: two-holders 3,4",
      started,
      says(1, 0, "frozen"),
      says(2, 0, "killed"),
      holds(9, 0),
      holds(9, 1),
    ],
  ],
  "unaware-holder": [
    (events) => checkHolders(events, oneLeader),
    [
      "for more than a timeout and a quarter",
      "OneLeader: unaware-holder 1,2,3",
      started,
      holds(1, 0),
      holds(3, 1),
      ends(8.1),
    ],
    [
      "for just that time",
      "ok 2; overlaps with a zombie (1)",
      started,
      holds(1, 0),
      holds(3, 1),
      ends(8),
      ends(30, 1),
    ],
    [
      "although the newer holder has left at once",
      "OneLeader: unaware-holder 1,2,4",
      started,
      holds(1, 0),
      holds(3, 1),
      ends(3.1, 1),
      ends(8.1),
    ],
    [
      "frozen to the end",
      "ok 2; overlaps with a zombie (1)",
      started,
      holds(1, 0),
      holds(3, 1),
      says(4, 0, "frozen"),
      ends(30, 1),
    ],
    [
      "frozen before",
      "OneLeader: unaware-holder 1,4",
      started,
      holds(1, 0),
      says(1, 0, "frozen"),
      says(20, 0, "awake"),
      holds(20, 1),
      ends(30, 1),
    ],
  ],
  "unexpected-exit": [
    checkExits,
    [
      "with a healthy connection",
      "exits: unexpected-exit 1",
      started,
      says(1, 0, "exited", { how: "exit code 1", hasLostContact: false }),
    ],
    [
      "after a loss of contact",
      "ok 1; exits after a loss of contact (1)",
      started,
      says(1, 0, "exited", { how: "exit code 1", hasLostContact: true }),
    ],
  ],
  "repeated-token": [
    checkClaimedTokens,
    ["the same", "fencing-tokens: repeated-token 0,1", token(1), token(1, 1)],
    ["the same client again", "ok 2", token(1), token(1)],
    ["another", "ok 2", token(1), token(2), next(0, "other", { token: 1 })],
  ],
  "falling-token": [
    checkClaimedTokens,
    ["it asked later", "fencing-tokens: falling-token 0,3", token(2), call("acquire"), token(1)],
    ["it asked before", "ok 2", call("acquire").toSpliced(1, 0, ...token(2)), call("other"), token(1)],
    [
      "it waited in a session that lives on",
      "fencing-tokens: falling-token 2,4",
      waited,
      token(1),
      writesIn("0x1"),
    ],
    [
      "it has used two",
      "ok 2",
      waited,
      next(0, "session", "0x2"),
      writesIn("0x1"),
      token(1),
      writesIn("0x1"),
    ],
    ["that session may have ended", "ok 2", waited, token(1)],
    ["it has another session by now", "ok 2", waited, next(0, "session", "0x2"), token(1), writesIn("0x2")],
  ],
  "overlapping-writers": [
    (events) => checkGuardWriters(events, (path) => path === guardPath),
    ["an older token", "guard-writers: overlapping-writers 12,13,14,15", elected(writes("6"), writes("5"))],
    [
      "refused, or elsewhere",
      "ok 2",
      elected(writes("6"), writes("6"), writes("5", guardPath, 9), writes("5", "/zabcheck")),
    ],
  ],
  "write-under-read-lock": [
    (events) => checkGuardReaders(events, () => guardPath),
    [
      "between two reads",
      "guard-readers: write-under-read-lock 13,15,19",
      elected(locks("acquire-read"), looks, writes("5"), looks, lives),
    ],
    [
      "before and after the hold",
      "ok 1",
      elected(
        looks,
        writes("5"),
        locks("acquire-read"),
        looks,
        looks,
        locks("release-read"),
        writes("6"),
        looks,
        lives,
      ),
    ],
    [
      "a read and a write",
      "ok 0",
      elected(
        locks("acquire-read"),
        looks,
        (r) => r.act(2, { op: "setData", path: guardPath, data: "", version: -1 }),
        lives,
      ),
    ],
    [
      "without a sign of life",
      "guard-readers: write-under-read-lock? 13,15,19",
      elected(locks("acquire-read"), looks, writes("5"), looks),
    ],
    [
      "after its expiry",
      "ok 1; overlaps with a zombie (1)",
      elected(
        locks("acquire-read"),
        looks,
        (r) => r.expire(2),
        (r) => r.act(1, { op: "getChildren", path: candidatesPath }),
        writes("5"),
        looks,
      ),
    ],
    ["one read", "ok 0", elected(locks("acquire-read"), looks, lives)],
    ["under a write lock", "ok 0", elected(locks("acquire-write"), looks, writes("5"), looks, lives)],
  ],
  "malformed-tokens": [
    checkLeadership,
    ["other text", "Fencing: malformed-tokens 13", elected(writes("x"))],
    ["refused, or elsewhere", "ok 2,0,0", elected(writes("x", guardPath, 9), writes("x", "/zabcheck"))],
  ],
  "tokens-out-of-order": [
    checkLeadership,
    ["equal", "Fencing: tokens-out-of-order 12,13", elected(writes("5 5"))],
    ["none", "ok 2,0,1", elected(writes(""))],
    ["rising", "ok 2,0,1", elected(writes("4 5"))],
  ],
  "guard-goes-back": [
    checkLeadership,
    ["to the last leader", "Fencing: guard-goes-back 14,15,17", elected(resigns, writes("6"), writes("5"))],
    ["it stays", "ok 2,0,2", elected(writes("5"), writes("5"))],
    [
      "a stale read",
      "ok 2,0,3",
      elected(writes("5"), resigns, writes("6")),
      call(
        "getData",
        { path: guardPath },
        { path: guardPath, data: "5" },
        { process: 7, session: "0x8", zxid: 7 },
      ),
    ],
  ],
  herd: [
    (events) => checkHerd(events, (path) => path.startsWith("/l/")),
    ["two sessions", "NoHerd: herd 0,1", woken("0x1"), woken("0x2")],
    ["one session", "ok 1", woken("0x1"), woken("0x1"), call("other")],
    ["other events", "ok 0", twice("/m/n-0000000001"), twice("/l/n-0000000001", "NodeCreated")],
  ],
  "barrier-passed-early": [
    (events) => checkBarriers(events, { keepsProcessNames: true }),
    ["it enters alone", "double-barrier: barrier-passed-early 0,1,2", enter, during(enter)],
    ["together", "ok 2", during(enter, enter), during(leave, leave)],
    ["beside one that was refused", "double-barrier: barrier-passed-early 2,3", ending("fail", enter), enter],
    [
      "beside another barrier",
      "double-barrier: barrier-passed-early 1,2",
      ending("open", call("enter", { barrier: "c" })),
      enter,
    ],
    [
      "one that is lost stands in only once",
      "double-barrier: barrier-passed-early 5,6",
      ending("open", enter),
      enter,
      leave,
      leave,
    ],
    [
      "after an open call of a named client",
      "double-barrier: barrier-passed-early 3,4",
      ending("open", enter),
      enter,
      enter,
    ],
    ["it gives up", "ok 0", call("enter", { size: 2 }, false)],
    ["it leaves alone", "double-barrier: barrier-passed-early 4,5", during(enter, enter), leave],
    ["the other one never got in", "ok 2", ending("open", enter), enter, leave],
    [
      "the other one is lost",
      "ok 2",
      during(enter, enter),
      [{ process: "client-9", type: "info", f: "lost", value: null }],
      leave,
    ],
    [
      "a reused barrier of an unknown size",
      "double-barrier: barrier-passed-early? 4,5",
      during(call("enter"), call("enter")),
      call("enter"),
    ],
  ],
  "no-progress": [
    checkProgress,
    ["it ends too late", "progress: no-progress 0,2", during(call("acquire"), settling, settled())],
    ["it ends in time", "ok 2", call("acquire"), settling, call("acquire"), settled()],
    ["it has had half the time", "progress: no-progress 1,2", settling, waits(15), settled()],
    ["it has had less", "progress: no-progress? 1,2", settling, waits(16), settled()],
    [
      "it gives up twice",
      "ok 2; failed attempts after the faults (2)",
      settling,
      givesUp,
      givesUp,
      settled(),
    ],
    ["it gives up three times", "progress: no-progress 1,7", settling, givesUp, givesUp, givesUp, settled()],
    ["a busy machine", "progress: no-progress? 0,2", waits(0), settling, settled("busy")],
    ["a request", "ok 0", call("getData", null, null, { process: 1 }).slice(0, 1), settling, settled()],
    ["an excerpt of its end", "ok 0", waits(0), settled()],
    ["the run was killed", "ok 0", waits(0), settling],
  ],
  "member-never-joined": [
    checkMembership,
    ["before its join", "membership: member-never-joined 0,1", members(["a"]), joins],
    ["during it", "ok 1", during(members(["a"]), joins)],
  ],
  "absent-member-listed": [
    checkMembership,
    ["after its own leave", "membership: absent-member-listed 2,3,4,5", joins, leaves, members(["a"])],
    ["to another session", "ok 1", joins, leaves, members(["a"], other)],
    [
      "to one that has written since",
      "membership: absent-member-listed 2,3,6,7",
      joins,
      leaves,
      call("join", "b", "b", other),
      members(["a"], other),
    ],
  ],
  "member-returns": [
    checkMembership,
    ["without a join", "membership: member-returns 3,4,5", joins, members([]), members(["a"])],
    [
      "with one",
      "ok 3; missing members (1)",
      joins,
      members(["a"], other),
      members([], other),
      joins,
      members(["a"], other),
    ],
    [
      "if its own list lacked it",
      "membership: stale-members? 0,1,2,3",
      joins,
      members([]),
      joins,
      members(["a"]),
    ],
  ],
  "members-diverge": [
    checkMembership,
    [
      "two orders",
      "membership: members-diverge 3,5,9,10,11",
      bothJoin(members(["a"]), members(["b"], other)),
      members(["a", "b"]),
      members(["a", "b"], other),
    ],
    ["one order", "ok 2", bothJoin(members(["a"]), members(["a", "b"], other))],
    [
      "two that were never together",
      "membership: member-returns 3,5,8,9",
      call("join", "a", "a", { process: 7 }),
      members(["a"]),
      members([]),
      call("join", "b", "b", { process: 8 }),
      members(["a", "b"], other),
    ],
  ],
  "stale-members": [
    (events) => checkCurrentMembers(events, 5000),
    ["within its lease", "current-members: stale-members 0,1,2,3", joins, members([], { time: 4e9 })],
    ["after it", "ok 1", joins, members(["a"]), members([], { time: 5e9 })],
    ["while it joins or leaves", "ok 0", during(members([]), joins), during(leaves, members([]))],
    ["without a response", "ok 0", ending("info", joins), members([])],
  ],
  "missing-final-member": [
    checkFinalMembers,
    ["it stayed", "final-members: missing-final-member 1,3,4", joins, settling, caughtUp()],
    ["it may have left", "ok 1", joins, ending("info", leaves), settling, caughtUp()],
    ["it may never have joined", "ok 1", ending("info", joins), settling, caughtUp()],
    ["it begins to leave later", "ok 1", joins, settling, during(leaves, caughtUp())],
    ["it is gone later", "ok 1", joins, settling, gone, caughtUp(), ending("info", caughtUp())],
    ["before the end", "final-members: missing-final-member 1,2,3", joins, caughtUp(), settling],
    ["it joins at the end", "final-members: missing-final-member 2,3,4", settling, joins, caughtUp()],
    ["it joins meanwhile", "ok 1", settling, during(caughtUp(), joins)],
    ["it has returned", "final-members: missing-final-member 4,5,6", joins, gone, joins, caughtUp()],
  ],
  "surviving-member": [
    checkFinalMembers,
    [
      "it was gone",
      "final-members: surviving-member 0,4,5",
      gone,
      settling,
      call("other", "a"),
      caughtUp("a"),
    ],
    ["it goes only now", "ok 1", settling, gone, caughtUp("a")],
  ],
};

const own = { session: "0x1" };
const made = (path = "/s/a"): RecipeScript => call("create", { path, data: "x" }, { path }, own);
const refused = (f: string, error: string, more: Partial<Event> = own): RecipeScript =>
  ending("fail", call(f, { path: "/s/a" }), { error, zxid: 1, ...more });
const deleted = call("delete", { path: "/s/a", version: -1 });
const cas = (old: string, path = "/a"): RecipeScript => call("cas", { path, old, new: "y" }, true);

const removes =
  (path: string): Move =>
  (r) =>
    r.act(0, { op: "delete", path, version: -1 });

function born(prefix: string, number: number, zxid: number): RecipeScript {
  const request = { path: `${candidatesPath}/${prefix}`, data: "", mode: "ephemeral-sequential" };
  return call(
    "create",
    request,
    { ...request, path: `${request.path}000000000${number}` },
    { process: 1, session: "0x1", zxid },
  );
}

test("every kind of finding has its rows", () => {
  expect(Object.keys(rules).toSorted()).toEqual(Object.keys(recipeKinds).toSorted());
});

testRules("rules", rules);

// These checks have the kinds of ZooKeeper's own guarantees.
testRules("further-rules", {
  "the numbers of candidates": [
    (events) => checkLeadership(events)[0]!,
    ["a lower one", "one-lowest-candidate: falling-sequence-number 3", born("a-", 2, 5), born("b-", 1, 6)],
    ["a greater one, answered first", "ok 2", born("b-", 2, 6), born("a-", 1, 5)],
    [
      "the same number",
      "one-lowest-candidate: repeated-sequence-number 3",
      born("a-", 1, 5),
      born("b-", 1, 6),
    ],
    ["the same name", "one-lowest-candidate: falling-sequence-number 3", born("a-", 1, 5), born("a-", 1, 6)],
    [
      "where the history first shows it",
      "one-lowest-candidate: falling-sequence-number 3",
      born("a-", 2, 5),
      born("b-", 1, 6),
      ...[1, 2, 3].map((zxid) => born("x/c-", zxid, zxid)),
      born("d-", 3, 7),
    ],
    ["one that was refused", "ok 1", born("a-", 2, 5), ending("fail", born("b-", 1, 6), { error: "NoAuth" })],
    ["a znode without a number", "ok 2", elected((r) => r.create(0, `${candidatesPath}/plain`))],
    ["below another parent", "ok 1", born("a-", 2, 5), born("x/b-", 1, 6)],
    [
      "after the parent was created again",
      "ok 3",
      elected(
        resigns,
        removes(`${candidatesPath}/n-0000000001`),
        removes(candidatesPath),
        (r) => r.create(0, candidatesPath),
        (r) => r.create(1, `${candidatesPath}/m-`, "ephemeral-sequential"),
      ),
    ],
  ],
  "ids that wrap": [
    (events) => checkUniqueIds(events, { increasing: true, wraps: true })[1]!,
    ["the same", "increasing-ids: falling-id 1,2,3", call("generate", 1), call("generate", 1)],
    ["the least after the greatest", "ok 2", call("generate", 2 ** 31 - 1), call("generate", -(2 ** 31))],
  ],
  "own ephemerals": [
    (events) => checkOwnEphemerals(events, "/s"),
    [
      "its session misses it",
      "own-ephemerals-stay: missing-ephemeral 1,2,3",
      made(),
      refused("sync+exists", "NoNode"),
    ],
    [
      "another session, or another error",
      "ok 0,0",
      made(),
      refused("exists", "NoNode", {}),
      refused("exists", "NoAuth"),
      ending("open", made()),
    ],
    [
      "it may not have been created",
      "ok 0,0",
      ending("info", made()),
      refused("exists", "NoNode"),
      refused("exists", "NoNode", {}),
    ],
    [
      "it is deleted only before and afterwards",
      "own-ephemerals-stay: missing-ephemeral 3,4,5",
      deleted,
      made(),
      refused("exists", "NoNode"),
      deleted,
    ],
    ["it may be deleted", "ok 0,0", made(), ending("info", deleted), refused("exists", "NoNode")],
    [
      "it is there at the end",
      "ephemerals-go: surviving-ephemeral 1,4,5",
      made(),
      call("closeSession", {}, {}, own),
      finalList("/s", ["a"]),
    ],
    ["its session has yet to expire", "ok 0,1", made(), finalList("/s", ["a"])],
    [
      "it is in other lists",
      "ok 0,1",
      finalList("/s", ["a"], false),
      finalList("/t", ["a"]),
      ending("info", finalList("/s", ["a"])),
      finalList("/s", []),
    ],
  ],
  "a set, by search": [
    (events) => checkSetBySearch(events, "/s"),
    [
      "the final list lacks a child",
      "set-by-search: not-linearizable 2,3,4,5",
      call("other"),
      made(),
      finalList("/s", []),
    ],
    ["it has it", "ok 3", made(), refused("create", "NodeExists"), finalList("/s", ["a"])],
    ["two children", "ok 4", made(), made("/s/b"), finalList("/s", ["a", "b"])],
    ["a refusal is a response", "set-by-search: not-linearizable 0,1", refused("create", "NodeExists")],
    [
      "an error without a zxid is none",
      "ok 0",
      ending("fail", made(), { error: "NodeExists" }),
      call("create"),
    ],
    ["it is created twice", "set-by-search: not-linearizable 0,1,2,3", made(), made()],
    ["it was deleted", "ok 4", made(), deleted, refused("delete", "NoNode"), finalList("/s", [])],
    [
      "other requests",
      "ok 1",
      made(),
      made("/t/a"),
      refused("delete", "NoAuth"),
      finalList("/s", [], false),
      finalList("/t", []),
      finalData("/s", ""),
    ],
  ],
  "writes, by search": [
    (events) => checkWritesBySearch(events, (path) => path === "/s/a"),
    [
      "a refusal is a response",
      "writes-by-search: not-linearizable 0,1,2,3",
      made(),
      refused("delete", "NoNode"),
    ],
    ["a response with a zxid", "ok 2", ending("info", made(), { zxid: 1 }), finalData("/s/a", "x")],
    ["a final read", "ok 2", made(), finalData("/s/a", "x")],
    [
      "other requests",
      "ok 0",
      made("/t"),
      call("create"),
      finalData("/s/a", "x", false),
      finalList("/s/a", []),
      ending("fail", made()),
    ],
  ],
  "compare-and-set, by search": [
    (events) => checkCasBySearch(events, "x"),
    ["it fails on its own value", "cas-by-search: not-linearizable 0,1", ending("fail", cas("x"))],
    ["two znodes", "ok 4", cas("x"), ending("fail", cas("x")), cas("x", "/b"), finalData("/a", "y")],
    ["the final read lacks it", "cas-by-search: not-linearizable 0,1,2,3", cas("x"), finalData("/a", "x")],
    ["other reads", "ok 0", finalData("/a", "z", false), finalList("/a", [])],
  ],
});
