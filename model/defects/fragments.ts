import type { JsonObject } from "../json.ts";
import type { Reproduction } from "./defect.ts";

/* Parts that the reproductions of several defects share. */

/** A quorum has acknowledged writes that one server lacks, and all servers are dead. */
export const onlyOneLacksWrites: readonly string[] = [
  "kill A",
  "wait for ACK from B to L",
  "wait 1s",
  "kill B",
  "kill L",
];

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

/** Replication always takes a moment. Only a cut explains an answer that is this old. */
export const staleForSeconds: Reproduction["shows"] = { counts: ["ms out of date"], atLeast: 3000 };
