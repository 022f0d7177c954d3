import type { ServerDisk, Zxid } from "../../model/index.ts";
import type { ReadServerLog } from "../server-logs/index.ts";
import { runsOf } from "../transaction-logs/index.ts";
import type { StartOutlook } from "./start-outlook.ts";

/** A saved response to `srvr`, `stat`, `mntr` or `conf`. */
export interface SavedStatus {
  /** "none" if it said that it does not serve. */
  readonly role?: string | undefined;
  readonly zxid?: Zxid | undefined;
  readonly nodes?: number | undefined;
  readonly release?: string | undefined;
  readonly id?: number | undefined;
  /** Its lines `server.N=`. */
  readonly configuration?: string | undefined;
}

/** All that was given of one server. */
export interface GivenServer {
  readonly name: string;
  readonly disk?: ServerDisk | undefined;
  /** True if an empty dataLogDir was given, which shows that its logs were not just left out. */
  readonly hasEmptyFolder?: boolean | undefined;
  readonly log?: ReadServerLog | undefined;
  readonly status?: SavedStatus | undefined;
}

export interface ExaminedServer extends GivenServer {
  readonly id: number | undefined;
  /** The release for which `start` holds. */
  readonly release: string;
  /** Undefined without a disk. */
  readonly start: StartOutlook | undefined;
  /** The newest zxid anywhere on its disk, even where the server would not read it. */
  readonly newestZxid: Zxid | undefined;
}

export function newestOnDisk(disk: ServerDisk): Zxid {
  const inLogs = runsOf(disk).flatMap(({ runs, end }) => [
    ...runs.map(({ to }) => to),
    ...(end.salvaged?.records ?? []).map(({ transaction }) => transaction.header.zxid),
  ]);
  return [
    ...inLogs,
    ...disk.snapshots.filter(({ invalid }) => invalid === undefined).map(({ zxid }) => zxid),
  ].reduce((most, zxid) => Math.max(most, zxid), 0);
}

/** Undefined if the text is none of these responses. */
export function parseSavedStatus(text: string): SavedStatus | undefined {
  // Matches "Mode: leader" (srvr, stat), "zk_server_state<tab>leader" (mntr) and "serverId=1" (conf).
  const field = (names: string): string | undefined =>
    new RegExp(`^(?:${names})(?:: *|\\t+| +|=)(\\S+)`, "m").exec(text)?.[1];
  const number = (names: string): number | undefined =>
    field(names) === undefined ? undefined : Number(field(names));
  const status = {
    role: /^This ZooKeeper instance is not currently serving requests/m.test(text)
      ? "none"
      : field("Mode|zk_server_state"),
    zxid: number("Zxid"),
    nodes: number("Node count|zk_znode_count"),
    release: /^\d+\.\d+\.\d+/.exec(field("Zookeeper version|zk_version") ?? "")?.[0],
    id: number("serverId"),
    configuration: text.match(/^(server\.\d+|version)=.*$/gm)?.join("\n"),
  };
  return status.role === undefined && status.id === undefined
    ? undefined
    : Object.fromEntries(Object.entries(status).filter(([, value]) => value !== undefined));
}
