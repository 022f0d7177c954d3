import { expect, test } from "vitest";
import { readEvents } from "../history/read-events.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { parseScriptZxid } from "../testing/scripts/words.ts";
import { LaterEvidence } from "./later-evidence.ts";
import { RelatedPaths } from "./related-paths.ts";
import { SequenceBounds } from "./sequence-bounds.ts";
import { SessionLives } from "./session-lives.ts";
import { UnansweredWrites } from "./unanswered-writes.ts";
import { UndoLog } from "./undo-log.ts";

/* What the replay knows before it begins, and uses to rule out explanations. */

const historyOf = (...steps: string[]) => readEvents(new ScriptedHistory(steps).events);
const at = (counter: number): number => parseScriptZxid(String(counter));

test("unanswered writes and sessions relate paths", () => {
  const history = historyOf(
    "c1 multi create /a, create /b, create /c, create /d, create /e, create /f, create /g, create /h",
    "c1 create /a/x -> dropped",
    "c1 multi delete /b/x, setData /c/x -> dropped",
    "c2 create /d/x ephemeral",
    "c2 create /e/x ephemeral-sequential",
    "c3 create /d/x ephemeral",
    "c3 create /f/x ephemeral",
    "c3 create /g/x",
    "c4 create /h/x ephemeral",
    "c1 setData /e/x0000000000 -> dropped",
  );
  const paths = new RelatedPaths(new UnansweredWrites(history).candidates, history.creates);
  const groups = [
    ["/a", "/a/x", "/a/y"],
    ["/b", "/b/x", "/c/x"],
    ["/c/y"],
    ["/d", "/e", "/f/y", "/e/x0000000000"],
    ["/g/x"],
    ["/h"],
  ];
  for (const group of groups)
    for (const path of group)
      expect(groups.flat().filter((other) => paths.related(path, other))).toEqual(group);
});

test("an unanswered write lies between what was seen before it and the next write of its session", () => {
  const history = historyOf(
    "c1 create /d/a ephemeral -> dropped",
    "c1 create /d",
    "c2 create /e",
    "c3 exists /d -> at=1",
    "c1 multi setData /e/a, setData /e/a, create /f/b -> dropped",
    "c1 exists /d -> dropped",
    "c2 delete /e",
    "c1 delete /d",
    "c1 delete /d",
  );
  const writes = new UnansweredWrites(history);
  const [create, multi] = writes.candidates;
  expect(writes.candidates.map(({ lastSeenZxid, nextWriteZxid }) => [lastSeenZxid, nextWriteZxid])).toEqual([
    [0, at(1)],
    [at(2), at(4)],
  ]);
  expect([at(2), at(3)].map((zxid) => writes.find("setData", "/e/a", zxid, 99))).toEqual([[], [multi]]);
  expect(["0x1", "0x2"].map((session) => writes.ephemeralsOf(session))).toEqual([[create], []]);
  expect(["/d", "/e"].map((path) => [writes.mayChangeChildren(path), writes.childrenOf(path)])).toEqual([
    [true, ["/d/a"]],
    [false, []],
  ]);
});

test("the number of a sequential znode puts it between its acknowledged siblings", () => {
  const create = (number: number, more = ""): string =>
    `c1 create /n persistent-sequential -> path=/n000000000${number} zxid=${10 * number} ${more}`;
  const bounds = new SequenceBounds(
    historyOf(create(4), create(6), create(2), create(3, "no=zxid stat=none")),
  );
  expect([1, 3, 4, 7].map((number) => bounds.zxidBoundsOf(`/n000000000${number}`, "/n"))).toEqual([
    { above: 0, below: at(20) },
    { above: at(20), below: at(40) },
    { above: at(20), below: at(60) },
    { above: at(60), below: Infinity },
  ]);
});

test("a session ends after its last response, and before the writes that follow the news", () => {
  const lives = new SessionLives(
    historyOf(
      "c4 hears-expired",
      "c1 create /a",
      "c2 create /b",
      "c2 exists /b -> at=1",
      "c1 closeSession",
      "c2 closeSession -> dropped",
      "c3 closeSession -> no=zxid",
    ),
  );
  expect(
    ["0x1", "0x2", "0x3", "0x4"].map((session) => [lives.lastAlive(session), lives.endedBefore(session)]),
  ).toEqual([
    [at(1), at(3) + 0.5],
    [at(2), Infinity],
    [0, Infinity],
    [0, at(1)],
  ]);
  expect([lives.mayEnd("0x1", at(2)), lives.mayEnd("0x2", at(2)), lives.mayEnd("0x2", at(3))]).toEqual([
    false,
    false,
    true,
  ]);
});

test("later responses rule out changes, in whatever order they came", () => {
  const history = historyOf(
    "c1 multi create /a, create /n ephemeral-sequential",
    "c2 setData /a -> lost",
    "c2 setData /a -> lost",
    "c1 setData /a",
    "c1 closeSession",
    "c2 delete /a -> dropped",
    "c3 getChildren /",
    "c4 exists /a -> at=3",
    "c4 getChildren / -> at=3",
  );
  const evidence = new LaterEvidence(
    history,
    new UnansweredWrites(history).candidates,
    new SessionLives(history),
  );
  const node = (version: number) => ({ czxid: at(1), version });
  expect([0, 1].map((version) => evidence.mayChangeData("/a", node(version), at(2)))).toEqual([true, false]);
  expect([4, 5].map((zxid) => evidence.mayDelete("/a", node(3), at(zxid)))).toEqual([false, true]);
  expect([3, 4].map((zxid) => evidence.mayDelete("/n0000000001", node(0), at(zxid)))).toEqual([false, true]);
  expect(["0x1", "0x3"].map((session) => evidence.mayOwn("/n0000000001", session, at(1)))).toEqual([
    true,
    false,
  ]);
});

test("the undo log restores sets, maps and lists", () => {
  const [log, set, map, list] = [new UndoLog(), new Set([1]), new Map([[1, "old"]]), [1]];
  for (const item of [1, 2]) {
    log.add(set, item);
    log.set(map, item, "new");
    log.push(list, item);
  }
  log.backTo(0);
  expect([set, map, list]).toEqual([new Set([1]), new Map([[1, "old"]]), [1]]);
});
