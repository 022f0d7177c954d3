import { membersIn, parseZooCfg } from "../../../model/zoo-cfg.ts";
import type { ServerDisk, Zxid } from "../../../model/index.ts";
import { afterAllZxids, initialZxid, newestOf } from "../../support/zxids.ts";
import type { LoggedRecord } from "./findings.ts";
import { lastReplacedZxidOf, type ServerLog, type ZxidLog } from "./server-log.ts";
import { maxBy } from "../../support/collections.ts";

/** What decides who is wrong if servers differ in a transaction. */
export interface ZxidEnsemble<Log extends ZxidLog = ZxidLog> {
  readonly servers: readonly Log[];
  /** The voting servers. The logs of other servers never count towards a quorum. */
  readonly voters: ReadonlySet<Log>;
  /** The size of a quorum. It is based on all voters in the configuration, if one is known. */
  readonly quorum: number;
  /**
   * For each server, the newest record that a snapshot from its leader may have replaced. Such records stay
   * in the log, but no longer say what is in the server's tree.
   */
  readonly lastReplacedZxids: ReadonlyMap<ZxidLog, Zxid>;
}

export interface LoggedEnsemble extends ZxidEnsemble<ServerLog> {
  /** Every zxid that a server logged, ascending. */
  readonly loggedZxids: readonly Zxid[];
  /** How many of these were logged by more than one server. */
  readonly sharedCount: number;
}

export function indexEnsemble(servers: readonly ServerLog[], voterNames?: readonly string[]): LoggedEnsemble {
  const { voters, quorum } = findVoters(servers, voterNames);
  const loggedZxids: Zxid[] = [];
  let sharedCount = 0;
  for (const { zxid, copies } of loggedAnywhere(servers)) {
    loggedZxids.push(zxid);
    if (copies.length > 1) sharedCount += 1;
  }
  const lastReplacedZxids = new Map(servers.map((server) => [server, lastReplacedZxidOf(server)]));
  return { servers, voters, quorum, loggedZxids, sharedCount, lastReplacedZxids };
}

/**
 * True if the server kept `zxid`: it logged it in order, and no snapshot of another server replaced its log
 * later.
 */
export function isRetained(server: ZxidLog, zxid: Zxid, ensemble: ZxidEnsemble): boolean {
  const lastReplaced = ensemble.lastReplacedZxids.get(server) ?? initialZxid;
  return zxid > lastReplaced && !server.late.has(zxid);
}

/** One server's first record with a zxid. */
export interface RecordCopy {
  readonly server: ServerLog;
  readonly entry: LoggedRecord;
}

export interface ZxidHolders {
  readonly zxid: Zxid;
  /** At least one, in the servers' order. */
  readonly copies: readonly RecordCopy[];
}

/** Every zxid that any server logged, ascending: a merge of the servers' sorted logs. */
export function* loggedAnywhere(servers: readonly ServerLog[]): Generator<ZxidHolders> {
  // `zxids` and `inOrder` of a server are parallel arrays, so one position serves for both.
  const cursors = servers.map((server) => ({ server, position: 0 }));
  for (;;) {
    let zxid = afterAllZxids;
    for (const { server, position } of cursors)
      zxid = Math.min(zxid, server.zxids[position] ?? afterAllZxids);
    if (zxid === afterAllZxids) return;

    const copies: RecordCopy[] = [];
    for (const cursor of cursors) {
      const entry = cursor.server.inOrder[cursor.position];
      if (entry?.zxid !== zxid) continue;
      copies.push({ server: cursor.server, entry });
      cursor.position += 1;
    }
    yield { zxid, copies };
  }
}

/** Takes the best source there is: the given names, the configuration on the disks, or who has taken part. */
function findVoters(
  servers: readonly ServerLog[],
  names: readonly string[] | undefined,
): Pick<LoggedEnsemble, "voters" | "quorum"> {
  const configured = names === undefined ? configuredVoters(servers.map(({ disk }) => disk)) : undefined;
  const isVoter = ({ name, disk }: ServerLog): boolean => {
    if (names !== undefined) return names.includes(name);
    if (configured !== undefined && disk.id !== undefined) return configured.has(disk.id);
    return hasTakenPart(disk);
  };
  const voters = new Set(servers.filter(isVoter));
  // A voter whose disk was not given still counts for the size of a quorum.
  const size = names?.length ?? configured?.size ?? voters.size;
  return { voters, quorum: Math.floor(Math.max(size, voters.size) / 2) + 1 };
}

/**
 * True if the server ever led or followed a leader. A spare server that never joined has no epochs and no
 * transactions. It does not count, and that is sound even if it has a vote: every quorum so far consisted of
 * other servers.
 */
function hasTakenPart(disk: ServerDisk): boolean {
  return (
    disk.currentEpoch !== undefined ||
    disk.acceptedEpoch !== undefined ||
    disk.logs.some(({ records }) => records.length > 0) ||
    disk.snapshots.some(({ zxid }) => zxid > 0)
  );
}

export interface MemberConfiguration {
  readonly voters: ReadonlySet<number>;
  /** Equal for configurations with the same voters. */
  readonly key: string;
  /** The zxid of the transaction that introduced it; 0 for the initial configuration. */
  readonly version: Zxid;
}

/** The numbers of the voting servers in the newest configuration on the disks; undefined if there is none. */
export function configuredVoters(disks: readonly ServerDisk[]): ReadonlySet<number> | undefined {
  const texts = disks.flatMap((disk) => [...(disk.configurations ?? []), ...configurationInTree(disk)]);
  const configurations = texts.map(parseConfiguration).filter(({ voters }) => voters.size > 0);
  const newestVersion = newestOf(configurations.map(({ version }) => version));
  const ofNewest = configurations.filter(({ version }) => version === newestVersion);

  // A spare server's first configuration names itself, and has the same version as that of the others.
  // So the most frequent one wins.
  const copiesOf = ({ key }: MemberConfiguration): number =>
    ofNewest.filter((other) => other.key === key).length;
  return maxBy(ofNewest, copiesOf)?.voters;
}

/** The content of /zookeeper/config in the server's snapshots and reconfig transactions (3.5 and later). */
function configurationInTree(disk: ServerDisk): string[] {
  const inSnapshot = disk.snapshots.findLast(({ configuration }) => configuration !== undefined);
  const texts = [inSnapshot?.configuration];
  for (const { transaction } of disk.logs.flatMap(({ records }) => records)) {
    if (transaction.body.type === "reconfig") texts.push(transaction.body.data ?? undefined);
  }
  return texts.filter((text) => text !== undefined);
}

/**
 * The lines `server.1=host:2888:3888:participant;2181`, `weight.1=1` and `version=100000007` of a
 * configuration. Observers and servers with the weight 0 have no vote.
 */
export function parseConfiguration(text: string): MemberConfiguration {
  const settings = parseZooCfg(text);
  const voters = new Set<number>();
  for (const [id, address] of membersIn(settings))
    if (!/^[^;]*:observer\b/i.test(address) && settings.get(`weight.${id}`) !== "0") voters.add(id);
  const version = settings.get("version") ?? "0";
  return { voters, key: [...voters].sort().join(), version: Number(`0x${version}`) || 0 };
}
