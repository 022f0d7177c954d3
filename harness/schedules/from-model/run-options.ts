import { type Json, type JsonObject, type Parameters } from "../../../model/index.ts";
import { type PathTransition, hasAction } from "./transitions.ts";

/** The options of `zabcheck run`, as in a plan, without which stock servers cannot take these steps. */
export function runOptionsFor(parameters: Parameters, transitions: readonly PathTransition[]): JsonObject {
  const has = (action: string): boolean => hasAction(transitions, action);
  const sendsSnapshot = transitions.some(
    ({ action, before, servers: [follower, leader] }) =>
      action === "SyncWithLeader" && before.msgs[leader!][follower!][0]!.type === "SNAP",
  );

  // The servers' settings, as for `--set`.
  const settings: Record<string, Json> = {};
  // A leader with a single log file would send a DIFF from it, however long it is. This factor forbids that.
  if (sendsSnapshot && parameters["logSync"] === 0) settings["snapshotSizeFactor"] = -1;
  // The servers take a snapshot after every second transaction.
  if (has("StartSnapshotThread")) settings["snapCount"] = 2;
  // After the error nobody wakes the leader's main thread. It waits for all of initLimit, so that is
  // shortened.
  if (has("DiskErrorInGetEpochToPropose")) settings["initLimit"] = 50;
  // A session must expire before the follower gives up on its new leader.
  if (has("ProposeInStartZkServer")) settings["maxSessionTimeout"] = 8000;
  // A read-only server has only local sessions.
  if (has("ReadWithoutLeader")) settings["localSessionsEnabled"] = true;

  const run: Record<string, Json> = {};
  if (Object.keys(settings).length > 0) run["set"] = settings;
  if (has("ReadWithoutLeader")) {
    run["jvm"] = ["-Dreadonlymode.enabled=true"];
    run["options"] = { readOnly: 1 };
  }
  if (has("Upgrade")) run["upgradeTo"] = String(parameters["upgradeTo"]);
  const observers = Number(parameters["observers"]);
  if (observers > 0) run["observers"] = observers;
  return run;
}
