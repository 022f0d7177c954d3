import { expect, test } from "vitest";
import type { Event, Json } from "../../../model/index.ts";
import { checkBarriers, checkLocks, checkMembership } from "./index.ts";
import { outcome } from "./testing/histories.ts";
import { type RecipeScript, call, during, ending, numbered, testRules } from "./testing/rows.ts";

/* The rules of locks, barriers and groups where sessions, zxids and overlapping calls decide. */

const by = (client: number, more: Partial<Event> = {}): Partial<Event> => ({
  process: `client-${client}`,
  ...more,
});
const lock = (f: string, client: number, more?: Partial<Event>): RecipeScript =>
  call(f, { lock: "l" }, undefined, by(client, more));
const granted = (client: number, fence: number): RecipeScript =>
  call("acquire", { lock: "l" }, { lock: "l", fence }, by(client));
const loses = (client: number, more?: Partial<Event>): RecipeScript => [
  { process: `client-${client}`, type: "info", f: "lost", value: null, ...more },
];
/** A write shows that its session was alive. */
const lives = (session: string, zxid = 9): RecipeScript =>
  call("setData", { path: "/a", data: "", version: -1 }, undefined, { process: 1, session, zxid });
const inSession = (session: string, lines: RecipeScript): RecipeScript =>
  lines.map((line) => ({ ...line, session }));
const expires: RecipeScript = [{ process: "program-1", type: "info", f: "session-ended", value: "0x1" }];
const one = { session: "0x1" };

const enter = (client: number, size: Json = 2): RecipeScript =>
  call("enter", { barrier: "b", size }, undefined, by(client));
const leave = (client: number): RecipeScript =>
  call("leave", { barrier: "b", size: 2 }, undefined, by(client));
const bothEnter = during(enter(1), enter(2));
const refusedEntry = (client: number): RecipeScript =>
  call("enter", { barrier: "b", size: 2 }, false, by(client));
const unanswered = ending("info", call("enter", { barrier: "b", size: 3 }, undefined, { process: 1 }));

const joins = (zxid = 0, member = "a"): RecipeScript => call("join", member, member, by(1, { zxid }));
const leaves = (zxid = 0, member = "a"): RecipeScript => call("leave", member, member, by(1, { zxid }));
const lists = (members: string, zxid = 0): RecipeScript =>
  call("members", null, members.split(""), by(2, { zxid }));
const absent = (events: string): string => `membership: absent-member-listed ${events}`;
const twoHolders = (events: string): string => `mutual-exclusion: two-holders ${events}`;

testRules("edges", {
  "mutual exclusion": [
    checkLocks,
    ["two writers", twoHolders("1,3,4"), lock("acquire", 1), lock("acquire", 2), lock("release", 1)],
    ["two readers", "ok 2", lock("acquire-read", 1), lock("acquire-read", 2)],
    ["a plain release ends a read", "ok 2", lock("acquire-read", 1), lock("release", 1), lock("acquire", 2)],
    [
      "that of a write does not",
      twoHolders("1,5"),
      lock("acquire-read", 1),
      lock("release-write", 1),
      lock("acquire", 2),
    ],
    ["the later call is answered first", twoHolders("2,3"), during(lock("acquire", 1), lock("acquire", 2))],
    [
      "one reader outlasts two others",
      twoHolders("9,11"),
      ...[1, 2].flatMap((client) => [lock("acquire-read", client), lock("release-read", client)]),
      lock("acquire-read", 3),
      lock("acquire-write", 4),
    ],
    [
      "a reader's own holds do not hide another's",
      twoHolders("5,7"),
      ...[1, 1, 2].map((client) => lock("acquire-read", client)),
      lock("acquire-write", 1),
    ],
    [
      "its second turn",
      twoHolders("5,7"),
      lock("acquire", 1),
      lock("release", 1),
      lock("acquire", 1),
      lock("acquire", 2),
    ],
    [
      "one release after two acquires",
      "mutual-exclusion: two-holders? 1,4,7",
      lock("acquire", 1),
      lock("acquire", 1),
      lock("release", 1),
      lock("acquire", 2),
    ],
    [
      "the second of three losses",
      "ok 2",
      loses(1),
      lock("acquire", 1),
      loses(1),
      lock("acquire", 2),
      loses(1),
    ],
    [
      "somebody reports its loss",
      "ok 2",
      lock("acquire", 1),
      loses(0, { process: "losses", value: { process: "client-1" } }),
      lock("acquire", 2),
    ],
    [
      "a report that names nobody",
      twoHolders("1,4"),
      lock("acquire", 1),
      loses(0, { process: "losses" }),
      lock("acquire", 2),
    ],
    ["the holder has lost it", "ok 2", lock("acquire", 1), loses(1), lock("acquire", 2)],
    [
      "a loss after its release",
      "ok 2",
      lock("acquire", 1),
      lock("release", 1),
      lock("acquire", 2),
      loses(1),
    ],
    ["a loss before its acquire", twoHolders("2,4"), loses(1), lock("acquire", 1), lock("acquire", 2)],
    ["its session lives on", twoHolders("1,3"), lock("acquire", 1, one), lock("acquire", 2), lives("0x1")],
    [
      "its session ends only afterwards",
      "mutual-exclusion: two-holders? 1,3",
      lock("acquire", 1, one),
      lock("acquire", 2),
      expires,
    ],
    [
      "its session has ended",
      "ok 2; overlaps with a zombie (1)",
      lock("acquire", 1, one),
      expires,
      lock("acquire", 2),
    ],
    [
      "its session releases as another process",
      "ok 2",
      lock("acquire", 1, one),
      lock("release", 3, one),
      lock("acquire", 2),
      lives("0x1"),
    ],
    ["an open acquire", "ok 1", ending("open", lock("acquire", 1)), lock("acquire", 2)],
  ],
  "the tokens of a lock": [
    (events) => checkLocks(events).slice(1),
    ["a lower one", "fencing-tokens: falling-token 1,2,3", granted(1, 2), granted(2, 1)],
    ["at the same time", "ok 2", during(granted(1, 1), granted(2, 2))],
    ["the same for its owner", "ok 2", granted(1, 1), granted(1, 1)],
    ["a lower one for its owner", "fencing-tokens: falling-token 1,2,3", granted(1, 2), granted(1, 1)],
    ["the same for another", "fencing-tokens: falling-token 1,2,3", granted(1, 1), granted(2, 1)],
    [
      "below the greatest",
      "fencing-tokens: falling-token 3,4,5",
      granted(1, 1),
      granted(2, 3),
      granted(3, 2),
    ],
    [
      "which was not the last",
      "fencing-tokens: falling-token 2,4,5",
      during(granted(1, 1), granted(2, 3)),
      granted(3, 2),
    ],
    [
      "inside a slow call",
      "fencing-tokens: falling-token 2,3,4",
      during(granted(1, 9), granted(2, 3), granted(3, 2)),
    ],
    [
      "a release or a failure has none",
      "ok 1",
      granted(1, 2),
      call("release", { lock: "l", fence: 1 }),
      ending("fail", granted(2, 1)),
    ],
  ],
  "a barrier with sessions": [
    checkBarriers,
    [
      "the late one is alive",
      "double-barrier: barrier-passed-early 4,5,6",
      bothEnter,
      leave(1),
      inSession("0x1", leave(2)),
      lives("0x1"),
    ],
    ["it has expired", "ok 2", bothEnter, lives("0x1"), leave(1), inSession("0x1", leave(2)), expires],
    [
      "nothing shows its expiry",
      "double-barrier: barrier-passed-early? 4,5,6",
      bothEnter,
      leave(1),
      inSession("0x1", leave(2)),
    ],
    ["a loss before its entry", "double-barrier: barrier-passed-early 5,6", loses(2), bothEnter, leave(1)],
    [
      "a loss at its next barrier",
      "double-barrier: barrier-passed-early 4,5",
      bothEnter,
      leave(1),
      call("enter", { barrier: "c", size: 1 }, undefined, by(2)),
      loses(2),
    ],
    [
      "a leave that is sent again",
      "ok 2",
      bothEnter,
      during(call("leave", null, false), leave(2)),
      call("leave", null, true, by(9)),
    ],
    ["it names no session", "double-barrier: barrier-passed-early 4,5,6", bothEnter, leave(1), leave(2)],
    [
      "that excuses no entry",
      "double-barrier: barrier-passed-early 0,1,2",
      enter(1),
      inSession("0x1", enter(2)),
    ],
    [
      "another process has lost its session",
      "ok 2",
      during(inSession("0x1", enter(1)), enter(2)),
      loses(5, one),
      leave(2),
    ],
    [
      "a client may have come back",
      "ok 1",
      ending("info", call("enter", { barrier: "b", size: 2 }, undefined, { process: 1 })),
      enter(2),
      enter(3),
    ],
    ["but it has met too few", "double-barrier: barrier-passed-early 2,3", unanswered, enter(2, 3)],
    ["but not from the future", "double-barrier: barrier-passed-early 0,1,2", enter(2, 3), unanswered],
    [
      "two sizes in one round",
      "double-barrier: barrier-passed-early? 1,2,3",
      during(enter(1, 2), enter(2, 3), enter(3, 3)),
    ],
    [
      "a larger size beside one that is inside",
      "double-barrier: barrier-passed-early? 2,3",
      enter(1, 1),
      enter(2, 2),
    ],
    [
      "but not that of a barrier which all have left",
      "double-barrier: barrier-passed-early 9,10",
      bothEnter,
      during(leave(1), leave(2)),
      during(enter(1, 3), enter(2, 3)),
    ],
    [
      "an open entry of the next round excuses no exit",
      "double-barrier: barrier-passed-early 4,5",
      bothEnter,
      leave(2),
      ending("open", enter(1)),
    ],
    [
      "nor does its own refused entry",
      "double-barrier: barrier-passed-early 6,7",
      refusedEntry(2),
      bothEnter,
      leave(2),
    ],
    [
      "nor one beside a full round",
      "double-barrier: barrier-passed-early 6,7",
      during(enter(1), enter(2), refusedEntry(3)),
      leave(2),
    ],
    ["but one that the round needs", "ok 2", during(enter(2), refusedEntry(3)), leave(2)],
    [
      "a client may leave after an entry that timed out",
      "ok 1",
      ending("info", call("enter", { barrier: "b", size: 2 }, undefined, { process: 1 })),
      leave(2),
    ],
    [
      "a refused entry ends with the next attempt",
      "double-barrier: barrier-passed-early 10,11",
      refusedEntry(2),
      bothEnter,
      during(leave(1), leave(2)),
      enter(3),
    ],
    ["one who is lost may leave last", "ok 2", bothEnter, loses(2), leave(9), leave(2)],
  ],
  "members by zxid": [
    checkMembership,
    ["before its join", absent("0,1,2,3"), joins(2), lists("a", 1)],
    ["at its join", "ok 1", joins(2), lists("a", 2)],
    ["at its leave", absent("2,3,4,5"), joins(1), leaves(2), lists("a", 2)],
    ["before its leave", "ok 1", joins(1), leaves(3), lists("a", 2)],
    ["after its return", "ok 1", joins(1), leaves(2), joins(3), lists("a", 3)],
    ["a join without a zxid", "ok 1", joins(1), leaves(2), joins(), lists("a", 2)],
    ["a list without a zxid", "ok 1", joins(1), leaves(2), lists("a")],
    ["leaves that overlap", absent("3,4,6,7"), joins(1), during(leaves(4), leaves(2)), lists("a", 3)],
    ["joins that overlap", "ok 1", during(joins(4), joins(2)), lists("a", 3)],
  ],
  "missing members": [
    checkMembership,
    [
      "at the zxid of its join",
      "membership: stale-members 0,1,2,3",
      inSession("0x1", joins(2)),
      lists("", 2),
      lives("0x1"),
    ],
    ["one zxid earlier", "ok 1", inSession("0x1", joins(2)), lists("", 1), lives("0x1")],
    [
      "its session may be gone",
      "ok 1; missing members (1)",
      inSession("0x1", joins(2)),
      lives("0x1"),
      lists("", 9),
    ],
    [
      "it leaves meanwhile",
      "ok 1",
      inSession("0x1", joins(2)),
      during(leaves(3), lists("", 3)),
      lives("0x1"),
    ],
    [
      "beside a later member",
      "membership: stale-members 0,1,4,5",
      inSession("0x1", joins()),
      joins(0, "b"),
      lists("b"),
      lives("0x1"),
    ],
    [
      "in its own list",
      "membership: stale-members 0,1,2,3",
      inSession("0x1", [...joins(), ...lists("")]),
      lives("0x1"),
    ],
  ],
  "members by time": [
    checkMembership,
    [
      "beside one that joined after its leave",
      absent("2,3,6,7"),
      joins(),
      leaves(),
      joins(0, "b"),
      lists("ab"),
    ],
    ["before its leave", "ok 1", joins(), joins(0, "b"), leaves(), lists("ab")],
    ["a join that failed", "membership: member-never-joined 2,3", ending("fail", joins()), lists("a")],
    ["an open join may come late", "ok 1", ending("open", joins()), leaves(), joins(0, "b"), lists("ab")],
    [
      "unless a list has shown it",
      "membership: member-returns 2,7,8",
      ending("open", joins()),
      lists("a"),
      leaves(),
      joins(0, "b"),
      lists("ab"),
    ],
    [
      "which may have shown another join",
      "ok 2",
      ending("open", joins()),
      joins(),
      lists("a"),
      leaves(),
      joins(0, "b"),
      lists("ab"),
    ],
    [
      "the later of two leaves counts",
      absent("3,4,8,9"),
      during(leaves(), joins(), leaves()),
      joins(0, "b"),
      lists("ab"),
    ],
    ["it stays", "ok 3", joins(), lists("a"), lists("a"), lists("a")],
    ["it returns", "membership: member-returns 3,5,6,7", joins(), lists("a"), lists(""), lists("a")],
    [
      "in a list that overlaps the others",
      "ok 3; missing members (1)",
      joins(),
      inSession("0x1", during(lists("a"), lists("a"), lists(""))),
    ],
  ],
});

/** Lists by the process that has joined as a, which show only the member b of another. */
const ownLists = (count: number): RecipeScript[] => [
  call("join", "b", "b", by(9)),
  ...Array(count).fill(call("members", null, ["b"], by(1))),
];

test.for<readonly [string, string, ...RecipeScript[]]>([
  ["a stale list needs no loss", "holds", joins(), lists(""), lists("a")],
  ["a member that is silent may be lost", "holds 1", joins(), lists("a"), lists("")],
  ["or has said so", "holds", joins(), lists("a"), lists(""), loses(1)],
  ["not if it writes again", "violated", joins(), lists("a"), lists(""), joins(0, "b")],
  ["or leaves", "violated", joins(), lists("a"), lists(""), leaves()],
  ["but if it joins again", "holds 1", joins(), lists("a"), lists(""), joins(), lists("a")],
  ["or after a loss", "holds", joins(), lists("a"), lists(""), loses(1), joins(0, "b")],
  [
    "a loss undoes no later join",
    "violated",
    joins(),
    loses(1),
    joins(),
    joins(0, "b"),
    lists("b"),
    leaves(),
  ],
  ["a live process that does not see its own join is no pass", "unknown", joins(), ...ownLists(1)],
  [
    "nor is one whose join another misses",
    "unknown",
    joins(),
    lists("a"),
    lists(""),
    call("members", null, ["a"], by(1)),
  ],
  ["unless it reports its loss later", "holds", joins(), ...ownLists(3), loses(1)],
  [
    "or lives on in another session",
    "holds 1",
    inSession("0x1", joins()),
    lists("a"),
    lists(""),
    inSession("0x2", call("members", null, [], by(1))),
  ],
  [
    "a loss counts once after it has fallen silent",
    "holds 1",
    joins(),
    ...ownLists(0),
    ...Array(11).fill(lists("b")),
  ],
  [
    "a join without a response can come after its leave, and be lost",
    "holds",
    ending("info", joins()),
    leaves(),
    call("members", null, ["a"], by(1)),
    loses(1),
    lists("a"),
    lists(""),
  ],
  ["lists that are all empty test nothing", "vacuous", joins(), lists(""), lists("")],
  [
    "nor do lists that each need a loss",
    "unknown 11",
    ..."abcdefghijkl"
      .split("")
      .flatMap((member, at) => [call("join", member, member, by(10 + at)), lists(member)]),
  ],
])("%s: %s", ([, expected, ...history]) => {
  const verdicts = checkMembership(numbered(history));
  const words = [outcome(verdicts, "membership"), verdicts[0]!.tolerated?.["missing members"]];
  expect(words.join(" ").trim()).toBe(expected);
});
