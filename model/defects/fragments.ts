import type { FindingKind } from "../findings/index.ts";
import type { JsonObject } from "../json.ts";
import type { DefectPatch, Reproduction, Sign } from "./defect.ts";

/*
 * Parts that the reproductions of several defects share. In steps (docs/schedules.md), L is the server that
 * leads at the start, and A and B are the others.
 *
 * "wait for answer N" counts the client requests of the whole script, including those in a fragment. Comments
 * number the writes in the same way: "write 1" is the first.
 */

/** A quorum has acknowledged writes that one server lacks, and all servers are dead. */
export const onlyOneLacksWrites: readonly string[] = [
  "kill A",
  "wait for ACK from B to L",
  "wait 1s",
  "kill B",
  "kill L",
];

/**
 * L and B have acknowledged write 1, which A lacks. A and B are cut off, so whichever of them returns first
 * elects L.
 */
export const leaderIsAhead: readonly string[] = [
  "wait until quiet",
  "reset A",
  "wait until A is down",
  "write at L",
  "wait for answer 1",
  "reset B",
  "wait until L is down",
  "wait until B is down",
];

/** Only L has logged write 1. It is cut off, and B leads A in the next epoch. */
export const leaderIsLeftAlone: readonly string[] = [
  "wait until quiet",
  "hold PROPOSAL from L to all",
  "write at L",
  "wait for PROPOSAL from L to A",
  "wait for PROPOSAL from L to B",
  "reset L",
  "release all",
  "wait until L is down",
  "wait until B leads",
  "wait until A serves",
];

/**
 * After `leaderIsLeftAlone`: B tells L to truncate, and commits write 2 before it queues NEWLEADER.
 * L will apply that write without logging it. B's thread still waits.
 */
export const commitAfterTruncation: readonly string[] = [
  "break at LearnerHandler.run after syncFollower on B",
  "undo reset L",
  "wait for break",
  "write at B",
  "wait for answer 2",
];

/** A quorum lacks an acknowledged write. */
export const lostByQuorum: Sign = { finds: ["lost-write", "missing-write"], serversMin: 2 };

/** The others continue without the former leader, which comes back when the workload has ended. */
export const othersReturn: readonly string[] = [
  "start A",
  "start B",
  "wait until A serves",
  "wait 1s",
  "end",
];

export const cutLeader: readonly string[] = ["wait 1s", "partition leader", "wait 8s", "heal", "end"];

/** Two programs that never resign. */
export const twoCandidates: JsonObject = { clients: 2, sessionTimeout: "4s", options: { keepMs: 60_000 } };

/** Replication always takes a moment. Only a cut explains a response that is this old. */
export const staleForSeconds: Reproduction["shows"] = { counts: ["ms out of date"], atLeast: 3000 };

/** One server that takes snapshots often, while clients change the same few znodes. */
export const frequentSnapshots: JsonObject = {
  workload: "api",
  servers: 1,
  rate: 1000,
  set: { snapCount: 100 },
  options: { nodes: 0, size: 100 },
};

/** Lets a thread of s1 wait for 1.5 s at a method, several times. */
export function delaysAt(method: string, count: number): [string, ...string[]] {
  const setBreakpoint = `break at ${method} on s1`;
  const delay = ["wait for break", "wait 1500ms", "continue"];
  const laterRounds = Array.from({ length: count - 1 }, () => [setBreakpoint, ...delay]);
  return [setBreakpoint, ...delay, ...laterRounds.flat()];
}

/** It patches all defects that begin with a failed write of the log. */
export const logErrorPatch: DefectPatch = {
  rules: "log-errors",
  does: "after a failed write of its log, a server begins another file, and reads its database from the disk again",
};

/** It patches both defects in which a leader truncates a write of its own epoch. */
export const earlyTruncPatch: DefectPatch = {
  rules: "early-trunc",
  does: "a leader synchronizes a follower only after it has applied all that this follower has logged in its epoch",
};

/**
 * The disks are so slow that a program's create outlasts its connection. The servers keep their quorum, and
 * the other follower answers reads before that create is committed. The client may try the leader first.
 */
export const slowCreate: Required<Pick<Reproduction, "run" | "steps">> = {
  run: { clients: 2, cluster: "docker", sessionTimeout: "6s", time: "3m", set: { syncLimit: 200 } },
  steps: ["c1 joins", "slow-disk all by 14s", "c0 joins", "wait 4s", "heal", "end"],
};

/** A light workload, beside which `bulk-data` fills the sockets. The timeouts are those of any other run. */
export const fullSockets: JsonObject = { workload: "register", rate: 50, time: "60s" };

/** What clients see while a server waits for a socket. */
export const stallSymptoms: readonly FindingKind[] = ["unavailable", "not-serving"];

/**
 * Matches a NullPointerException whose stack begins with `frames`. From Java 15 on, its message names what was
 * null, and that must end with `what`. Older ones have no message, for which some loggers print "null".
 */
export function nullPointer(what: RegExp, frames: RegExp): RegExp {
  const message = `(: null|: .*(${what.source})" is null)?`;
  return new RegExp(String.raw`^java\.lang\.NullPointerException${message} at (${frames.source})`);
}
