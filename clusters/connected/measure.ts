import { type ClientRequest, type ServerName, type ServerSettings, permission } from "../../model/index.ts";
import type { ClusterClient } from "../cluster.ts";
import type { Dial } from "./keeper.ts";

/** Nobody may read or write such a znode. Anybody may change its ACL, so it cannot block the cleanup. */
const forbiddingAcl = [{ scheme: "world", id: "anyone", permissions: permission.admin }];

/** The ensemble to measure. */
export interface MeasuredEnsemble {
  readonly servers: readonly ServerName[];
  readonly dial: Dial;
  /** A znode below which this may write; undefined if it must write nothing. */
  readonly folder: string | undefined;
  /** False for releases before 3.6. */
  readonly knowsAddWatch: boolean;
}

/**
 * Finds out how a server is set up by trying what depends on it, because `conf` is usually disabled, and does
 * not show these settings. A trial without a clear response gives null. Leaves no znode behind.
 */
export async function measureSettings(
  server: ServerName,
  ensemble: MeasuredEnsemble,
): Promise<ServerSettings> {
  const localSessions = await opensLocalSessions(server, ensemble);
  const opened = ensemble.folder === undefined ? undefined : await ensemble.dial(server);
  if (opened?.connected !== true) return { localSessions, checksAcls: null, optimizedWatches: null };

  const path = `${ensemble.folder}/forbidden-${server}`;
  const checksAcls = await refusesForbidden(opened.client, path);
  const optimizedWatches = ensemble.knowsAddWatch && (await refusesAddWatch(opened.client, path));
  await opened.client.close();
  return { localSessions, checksAcls, optimizedWatches };
}

/** A local session is unknown to another server, but lives on at its own. */
async function opensLocalSessions(
  server: ServerName,
  { servers, dial }: MeasuredEnsemble,
): Promise<boolean | null> {
  const opened = await dial(server);
  if (!opened.connected) return null;
  const { credentials } = opened.client;
  opened.client.disconnect();

  const resumeAt = async (target: ServerName): Promise<string> => {
    const result = await dial(target, credentials);
    if (result.connected) await result.client.close();
    return result.connected ? "resumed" : result.failure;
  };
  let isUnknownElsewhere = false;
  for (const other of servers.filter((each) => each !== server)) {
    const outcome = await resumeAt(other);
    if (outcome === "resumed") return false;
    isUnknownElsewhere = outcome === "expired";
    if (isUnknownElsewhere) break;
  }
  const livesOn = (await resumeAt(server)) === "resumed";
  return isUnknownElsewhere && livesOn ? true : null;
}

/** With skipACL, both the read and the write succeed. If only one does, the checks should report it. */
async function refusesForbidden(client: ClusterClient, path: string): Promise<boolean | null> {
  const create = { op: "create", path, data: "", mode: "persistent", acl: forbiddingAcl } as const;
  if ((await outcomeOf(client, create)) !== "ok") return null;
  const outcomes = [
    await outcomeOf(client, { op: "getData", path }),
    await outcomeOf(client, { op: "setData", path, data: "", version: -1 }),
  ];
  await client.request({ op: "delete", path, version: -1 });
  if (outcomes.includes("NoAuth")) return true;
  return outcomes.every((outcome) => outcome === "ok") ? false : null;
}

/** WatchManagerOptimized throws an exception, which the server reports as a MarshallingError. */
async function refusesAddWatch(client: ClusterClient, path: string): Promise<boolean | null> {
  const outcome = await outcomeOf(client, { op: "addWatch", path, mode: "persistent" });
  if (outcome === "ok") return false;
  return outcome === "MarshallingError" ? true : null;
}

/** "ok", the name of an error, or undefined without a response. */
async function outcomeOf(client: ClusterClient, request: ClientRequest): Promise<string | undefined> {
  const outcome = await client.request(request);
  return outcome.outcome === "answered" ? (outcome.response.error ?? "ok") : undefined;
}
