import type { Variants } from "../../specification/index.ts";
import type { ElectionVariant } from "./decisions.ts";
import {
  createsAgain,
  keepsGuid,
  keepsLeadership,
  leadsWhenNotified,
  takesLeadershipBack,
  waitsForNobody,
  watchesLeader,
  watchesParent,
} from "./mistakes.ts";
import { inMemory, singleNode } from "./other-elections.ts";

/*
 * Known ways to get the election wrong. In each entry, `property` is what it violates, and `parameters` are
 * bounds within which that shows.
 */

export const variants: Variants<ElectionVariant> = {
  "no-protection": {
    summary:
      "a create whose reply was lost is repeated without looking for the first znode, which then blocks the queue",
    holds: false,
    property: "SomebodyWillLead",
    source: "ZooKeeper FAQ, recoverable errors; Curator's protected create",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 1, candidacies: 2 },
    decide: createsAgain,
  },
  "watch-leader": {
    summary:
      "every candidate watches the leader's znode: safe, but all of them are woken when the leader leaves",
    holds: false,
    property: "NoHerd",
    source: "ZooKeeper Recipes and Solutions, Leader Election: herd effect",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0 },
    decide: watchesLeader,
  },
  "watch-parent": {
    summary:
      "every candidate watches the whole list of candidates: safe, but all are woken whenever one leaves",
    holds: false,
    property: "NoHerd",
    source: "ZooKeeper Recipes and Solutions, Leader Election: herd effect",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0 },
    decide: watchesParent,
  },
  "single-node": {
    summary: "whoever creates one fixed znode leads: safe, but all others are woken when the leader leaves",
    holds: false,
    property: "NoHerd",
    source: "Junqueira & Reed, ZooKeeper: Distributed Process Coordination, ch. 3",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0 },
    decide: singleNode({ ephemeral: true }),
  },
  "never-resigns": {
    summary: "a leader leads as long as its session lives: the others wait forever",
    holds: false,
    property: "EveryCandidateLeads",
    alone: true,
    source: "leaders that never give up their office",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, candidacies: 1 },
    commands: ({ phase }) => (phase === "leading" ? [] : undefined),
  },
  "lead-when-notified": {
    summary:
      "a candidate leads as soon as the one before it leaves, without checking that it is now the first",
    holds: false,
    property: "OneLeader",
    source: "ZooKeeper Recipes and Solutions, Leader Election, step 3 of the notification",
    parameters: { clients: 3, "sessions-expire": 1, "connection-losses": 0 },
    decide: leadsWhenNotified,
  },
  "lost-wake-up": {
    summary:
      "the candidate ahead leaves just before the watch on it is set, and the next one waits for it forever",
    holds: false,
    property: "SomebodyWillLead",
    source: "ZooKeeper Recipes and Solutions, Locks, step 5: if exists returns null, go to step 2",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    decide: waitsForNobody,
  },
  "no-fencing": {
    summary:
      "the resource that leaders write to does not check who is the newest, so a former leader can still write",
    holds: false,
    property: "Fencing",
    source: "Hunt et al., USENIX ATC 2010; Burrows, OSDI 2006, §2.4 (sequencers)",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    guard: "nobody",
  },
  "asks-before-it-writes": {
    summary: "a leader checks that it still leads and then writes, but may be replaced between the two steps",
    holds: false,
    property: "Fencing",
    source: "Kleppmann, How to do distributed locking, 2016",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    guard: "client",
  },
  "guid-of-closing-session": {
    summary: "after a lost reply, a candidate mistakes the znode of its expired session for its new one",
    holds: false,
    property: "OneLeader",
    alone: true,
    source: "CURATOR-498",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 1, candidacies: 2 },
    decide: keepsGuid,
  },
  "keeps-leadership": {
    summary: "a leader keeps leading after a disconnection has ended its session",
    holds: false,
    property: "OneLeader",
    source: "CURATOR-444, CURATOR-653, CURATOR-696",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0, candidacies: 2 },
    decide: keepsLeadership,
  },
  "takes-leadership-back": {
    summary: "with a new session a candidate finds its old znode on a server that lags, and leads with it",
    holds: false,
    property: "OneLeader",
    alone: true,
    source: "CURATOR-644, CURATOR-645",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0, candidacies: 2 },
    decide: takesLeadershipBack,
  },
  "lock-in-memory": {
    summary: "a lock in each process's own memory: a second process never sees it",
    holds: false,
    property: "OneLeader",
    source: "tutorials that show leader election within one process",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0 },
    decide: inMemory,
  },
  "lock-kept-by-the-dead": {
    summary: "a lock in the memory that the candidates of one process share: a leader that died keeps it",
    holds: false,
    property: "SomebodyWillLead",
    source: "tutorials that show leader election within one process: heartbeats that nobody acts on",
    parameters: { clients: 2, "sessions-expire": 1, "connection-losses": 0 },
    decide: singleNode({ ephemeral: false }),
  },
};
