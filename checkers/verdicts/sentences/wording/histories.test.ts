import assert from "node:assert/strict";
import { test } from "vitest";
import { checkZookeeper } from "../../../histories/zookeeper/index.ts";
import { ScriptedHistory } from "../../../histories/zookeeper/testing/scripts/scripted-history.ts";

/*
 * The sentences that are put together from several parts, as users read them. The tests of the rules assert
 * only fields, so a change of wording fails only here.
 */
const table = [
  [
    "writes-linearizable",
    "c1 create /a x; c2 create /a y -> zxid=1",
    "create /a (event 4) was refused with NodeExists, and has no zxid of its own: 1:1 is that of create /a (event 1), which was acknowledged (and 1 more like it)",
  ],
  [
    "acknowledged-writes",
    "c1 create /a x; c1 setData /a y; c2 getData /a -> without=2; c3 getData /a -> without=2",
    '1 acknowledged write was lost: setData /a "y", acknowledged by s1 at 0.005 s, missing everywhere from 0.008 s on',
  ],
  [
    "acknowledged-writes",
    "c1 create /a x; wait 1000; c2 exists /a -> NoNode; c2 exists /a",
    '1 acknowledged write was missing on s2: create /a "x", acknowledged by s1 at 0.003 s, missing on s2 at 1.0 s',
  ],
  [
    "acknowledged-writes",
    "c1 create /a; c1 delete /a; c2 exists /a -> at=1 zxid=2; c3 exists /a -> at=1 zxid=2; c1 exists /a",
    "1 acknowledged write is missing on s2 and s3: delete /a, acknowledged by s1 at 0.005 s, missing on s2 and s3 from 0.008 s on",
  ],
  [
    "acknowledged-writes",
    "c1 create /a -> no=server; c1 multi setData /a, setData /a x, setData /a y, setData /a z; c2 exists /a -> NoNode no=server; c1 exists /a",
    '5 acknowledged writes are missing on a server: create /a, acknowledged at 0.003 s, missing on a server from 0.008 s on; also setData /a, setData /a "x", setData /a "y" and 1 more',
  ],
  [
    "acknowledged-writes",
    "c1 create /b; c1 create /a -> lost; c1 setData /a; c2 exists /a -> NoNode; c3 exists /a -> NoNode; c2 exists /b -> NoNode",
    "2 writes were lost: create /a, sent at 0.004 s and seen at 0.007 s, missing everywhere from 0.010 s on; also setData /a; 1 more is missing on some servers",
  ],
  [
    "reads-from-snapshot",
    "c1 create /a x; c1 setData /a y; c2 getData /a -> without=2",
    'getData /a (event 6) at zxid 1:2 answered "x"; expected "y", given setData /a (event 3)',
  ],
  [
    "reads-from-snapshot",
    "c1 create /a x; c1 delete /a; c2 getData /a -> without=2",
    'getData /a (event 6) at zxid 1:2 answered ok "x" in version 0; expected NoNode, given delete /a (event 3)',
  ],
  [
    "reads-from-snapshot",
    "c1 create /d; c2 getChildren /d -> stat=none children=ghost",
    "getChildren /d (event 4) at zxid 1:1 answered /d/ghost among the children; expected no /d/ghost, given create /d (event 1)",
  ],
  [
    "writes-linearizable",
    "c1 create /a; c1 delete /a; c2 delete /a -> without=2",
    "delete /a (event 6) at zxid 1:3 answered ok; expected NoNode, given delete /a (event 3)",
  ],
  [
    "writes-linearizable",
    "c1 create /a; c1 delete /a -> lost; c2 delete /a; c3 exists /a -> without=2",
    "delete /a (event 6) at zxid 1:3 answered NoNode; expected ok, given create /a (event 1) and exists /a (event 9)",
  ],
  [
    "final-agreement",
    "unseen c1 create /d; c2 getChildren /d final -> children=c,b,a; c3 getChildren /d final -> children=a,e,d",
    "in the end s2 answers getChildren /d (event 1) and s3 answers getChildren /d (event 4): the second lacks b, c; has d, e besides",
  ],
  [
    "final-agreement",
    "c1 create /a x; c2 getData /a final; c3 getData /a final -> data=y",
    'in the end s2 answers getData /a (event 4) and s3 answers getData /a (event 7): data "x" on the first, "y" on the second',
  ],
  [
    "watches",
    "c1 create /d; c2 addWatch /d persistent-recursive; c1 create /d/a; c2 exists /d",
    "the recursive watch on /d, set by addWatch /d (event 4) at zxid 1:1, did not fire for the change at zxid 1:2 of /d/a before event 9 showed it: NodeCreated is missing",
  ],
  [
    "watches",
    "c1 create /a; c2 gets NodeCreated /a",
    "session 0x2 got the watch event NodeCreated /a of zxid 1:1, although its connection never asked for such a watch",
  ],
  [
    "session-lease",
    "c1 opens; wait 500; c1 hears-expired",
    "session 0x1 with a timeout of 4000 ms was expired 501 ms after it was opened",
  ],
  [
    "staleness",
    "c1 create /a; c1 delete /a; c2 exists /a -> at=1; c2 exists /",
    "50.0 % of 2 plain reads are stale, at most by 2.0 ms",
  ],
  [
    "synced-reads",
    "c1 create /a; c1 delete /a; c2 sync+exists /a -> at=1; c2 sync+exists /a; s2 is leader",
    "1 of 2 reads after a sync is stale (class stale-sync, which ZooKeeper does not rule out); the first is event 6, which misses the write of event 3",
  ],
  [
    "coverage",
    "c1 create /a; unseen c1 create /b; c2 exists /b; c2 whoAmI",
    "The history may lack other clients' requests. It has 3 responses from 2 servers. The zxids span 2 transactions; the history has the requests of 50 % of them. The servers' clocks may differ, so real-time order between servers is not checked.",
  ],
  [
    "reads-from-snapshot",
    "c1 create /a; c1 setData /a x; c2 exists /a -> without=2",
    "exists /a (event 6) at zxid 1:2 answered mzxid 1:1; expected mzxid 1:2, given setData /a (event 3)",
  ],
  [
    "acknowledged-writes",
    "c1 exists /a",
    "the evidence lacks a fault or a new epoch after an acknowledged write",
  ],
  [
    "acknowledged-writes",
    "c1 multi create /a, setData /a x, setData /a y, setData /a data=null; c2 exists /a -> NoNode; c2 exists /a",
    '4 acknowledged writes were missing on s2: create /a, acknowledged by s1 at 0.003 s, missing on s2 at 0.006 s; also setData /a "x", setData /a "y", setData /a',
  ],
  [
    "acknowledged-writes",
    "c1 create /a; c1 setData /a x; c2 setData /a y -> without=2",
    '1 acknowledged write was lost: setData /a "x", acknowledged by s1 at 0.005 s, missing everywhere from 0.008 s on',
  ],
  [
    "reads-from-snapshot",
    "c1 create /a; c1 delete /a; c2 exists /a -> without=2",
    "exists /a (event 6) at zxid 1:2 answered ok in version 0; expected NoNode, given delete /a (event 3)",
  ],
  [
    "reads-from-snapshot",
    "c1 create /a; c2 exists /a -> stat.version=1; c3 exists /a -> stat.version=1",
    "exists /a (event 4) at zxid 1:1 answered version 1; expected version 0, given create /a (event 1) (and 1 more like it)",
  ],
  [
    "writes-linearizable",
    "c1 create /a -> stat.aversion=1",
    "create /a (event 1) at zxid 1:1 answered aversion 1; expected aversion 0",
  ],
  [
    "sequential-nodes",
    "c1 create /a persistent-sequential; c1 create /b persistent-sequential -> path=/b0000000000",
    "create /a (event 1) and create /b (event 3) both got the sequence number 0",
  ],
  [
    "sequential-nodes",
    "c1 create /a persistent-sequential -> path=/a2147483647; c1 create /b persistent-sequential -> path=/b2147483647",
    "create /a (event 1) and create /b (event 3) both got the sequence number 2147483647, at which releases from 3.6.0 on stop counting",
  ],
  [
    "session-order",
    "c1 create /a; c1 create /b; c1 exists /a -> at=1",
    "session 0x1 was at zxid 1:2 with create /b (event 3); exists /a (event 5) was answered at 1:1",
  ],
  [
    "session-order",
    "c1 create /a; c1 exists /a; c1 exists /a -> no=session",
    "a session never sees older data than before: 1 pair of replies; 1 pair of replies could not be checked: the history does not record their sessions and zxids",
  ],
  [
    "watches",
    "c1 create /a; c2 getData /a watch; c1 delete /a; c2 exists /a",
    "the data watch on /a, set by getData /a (event 4) at zxid 1:1, did not fire for the change at zxid 1:2 before event 9 showed it: NodeDeleted is missing",
  ],
  [
    "watches",
    "c1 create /a; c2 gets NodeCreated /a zxid=none",
    "session 0x2 got the watch event NodeCreated /a without a zxid, although its connection never asked for such a watch",
  ],
  ["synced-reads", "c1 create /a", "the evidence lacks a read after a sync, and after an acknowledged write"],
  [
    "synced-reads",
    "c1 create /a; c1 sync+exists /a",
    "reads after a sync show every write acknowledged before the sync began: 1 read",
  ],
  [
    "synced-reads",
    "c1 create /a; c1 delete /a; c2 sync+exists /a -> at=1; c3 sync+exists /a -> at=1",
    "sync+exists /a (event 6) on s2 misses delete /a (event 3), although both are of epoch 1; so does a read on s3, and only one of them can lead (and 1 more like it)",
  ],
  [
    "coverage",
    "c1 create /a",
    "The history may lack other clients' requests. It has 1 response from 1 server. The zxids span 1 transaction; the history has the requests of 100 % of them. The servers' clocks may differ, so real-time order between servers is not checked.",
  ],
] as const;

test.each(table)("%s: %s", (check, script, expected) => {
  const { events } = new ScriptedHistory(script.split("; "));
  const verdicts = [
    ...checkZookeeper(events),
    ...checkZookeeper(events, { partial: { hasOneClock: false } }),
  ];
  const detail = verdicts.find(({ name }) => name === check)?.detail;
  assert.equal(detail, expected);
});
