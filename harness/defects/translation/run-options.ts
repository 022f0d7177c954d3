import { type JsonObject, type Parameters, isRecord } from "../../../model/index.ts";
import { flagOf } from "../../terminal/command-line.ts";
import { commandOf } from "../../terminal/summary.ts";
import { type PathTransition, hasAction } from "./transitions.ts";

/** The options of `zabcheck run`, as in a plan, without which stock servers cannot take these steps. */
export function runOptionsFor(parameters: Parameters, transitions: readonly PathTransition[]): JsonObject {
  const has = (action: string): boolean => hasAction(transitions, action);
  const sendsSnapshot = transitions.some(
    ({ action, before, servers: [follower, leader] }) =>
      action === "SyncWithLeader" && before.msgs[leader!][follower!][0]!.type === "SNAP",
  );
  const set = {
    // A leader with a single log file would send a DIFF from it, however long it is.
    ...(sendsSnapshot && parameters["logSync"] === 0 ? { snapshotSizeFactor: -1 } : {}),
    // A snapshot after every second transaction.
    ...(has("StartSnapshotThread") ? { snapCount: 2 } : {}),
    // After the error nobody wakes the leader's main thread, so it waits for all of initLimit.
    ...(has("DiskErrorInGetEpochToPropose") ? { initLimit: 50 } : {}),
    // A session must expire before the follower gives up on its new leader.
    ...(has("ProposeInStartZkServer") ? { maxSessionTimeout: 8000 } : {}),
    // A read-only server has only local sessions.
    ...(has("ReadWithoutLeader") ? { localSessionsEnabled: true } : {}),
  };
  return {
    ...(Object.keys(set).length === 0 ? {} : { set }),
    ...(has("ReadWithoutLeader") ? { jvm: ["-Dreadonlymode.enabled=true"], options: { readOnly: 1 } } : {}),
    ...(has("Upgrade") ? { upgradeTo: String(parameters["upgradeTo"]) } : {}),
    ...(Number(parameters["observers"]) > 0 ? { observers: Number(parameters["observers"]) } : {}),
  };
}

/** The command that performs the schedule in this file. */
export function performingCommand(release: string, path: string, options: JsonObject): string {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    const flag = flagOf(name === "options" ? "option" : name);
    if (Array.isArray(value)) return value.map((each) => `${flag}=${String(each)}`);
    if (!isRecord(value)) return [flag, String(value)];
    return Object.entries(value).flatMap(([key, each]) => [flag, `${key}=${String(each)}`]);
  });
  return commandOf(
    "run",
    "register",
    "--cluster",
    "docker",
    "--release",
    release,
    "--schedule",
    path,
    "--time",
    "3m",
    ...flags,
  );
}
