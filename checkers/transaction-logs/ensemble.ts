import type { ServerDisk, Zxid } from "../../model/index.ts";
import type { LoggedRecord } from "./findings.ts";
import { replacedTo, type ServerLog } from "./server-log.ts";

/** The servers of one ensemble, and what they have in common. */
export interface LoggedEnsemble {
  readonly servers: readonly ServerLog[];
  /** The voting servers. The logs of other servers never count towards a quorum. */
  readonly voters: ReadonlySet<ServerLog>;
  /** The size of a quorum. It is based on all voters in the configuration, if one is known. */
  readonly quorum: number;
  /** Every zxid that a server logged, ascending. */
  readonly logged: readonly Zxid[];
  /** How many of these were logged by more than one server. */
  readonly shared: number;
  /** For each server, the newest record that another server's snapshot may have replaced (see replacedTo). */
  readonly replaced: ReadonlyMap<ServerLog, Zxid>;
}

/**
 * `voterNames` are the servers with a vote; by default those of the newest configuration that is on the
 * disks.
 */
export function indexEnsemble(servers: readonly ServerLog[], voterNames?: readonly string[]): LoggedEnsemble {
  const { voters, quorum } = findVoters(servers, voterNames);
  const logged: Zxid[] = [];
  let shared = 0;
  for (const { zxid, holders } of loggedAnywhere(servers)) {
    logged.push(zxid);
    if (holders.length > 1) shared += 1;
  }
  const replaced = new Map(servers.map((server) => [server, replacedTo(server)]));
  return { servers, voters, quorum, logged, shared, replaced };
}

/** The servers that logged a zxid, in the servers' order, and the first entry of each. */
export interface ZxidHolders {
  readonly zxid: Zxid;
  readonly holders: readonly ServerLog[];
  readonly entries: readonly LoggedRecord[];
}

/** Every zxid that any server logged, ascending: a merge of the servers' sorted logs. */
export function* loggedAnywhere(servers: readonly ServerLog[]): Generator<ZxidHolders> {
  const positions = servers.map(() => 0);
  for (;;) {
    let zxid = Infinity;
    for (const [index, server] of servers.entries()) {
      zxid = Math.min(zxid, server.zxids[positions[index]!] ?? Infinity);
    }
    if (zxid === Infinity) return;
    const holders: ServerLog[] = [];
    const entries: LoggedRecord[] = [];
    for (const [index, server] of servers.entries()) {
      const position = positions[index]!;
      if (server.zxids[position] !== zxid) continue;
      positions[index] = position + 1;
      holders.push(server);
      entries.push(server.inOrder[position] as LoggedRecord);
    }
    yield { zxid, holders, entries };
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

/** The numbers of the voting servers in the newest configuration on the disks; undefined if there is none. */
export function configuredVoters(disks: readonly ServerDisk[]): ReadonlySet<number> | undefined {
  const texts = disks.flatMap((disk) => [...(disk.configurations ?? []), ...configurationInTree(disk)]);
  const found = texts.map(parseConfiguration).filter(({ voters }) => voters.size > 0);
  const newest = Math.max(...found.map(({ version }) => version));
  const ofNewest = found.filter(({ version }) => version === newest);
  // A spare server's first configuration names itself, and has the same version as that of the others.
  // So the most frequent one wins.
  const copiesOf = ({ key }: MemberConfiguration): number =>
    ofNewest.filter((other) => other.key === key).length;
  return ofNewest.toSorted((a, b) => copiesOf(b) - copiesOf(a))[0]?.voters;
}

/** The content of /zookeeper/config in the server's snapshots and reconfig transactions (3.5 and later). */
function configurationInTree(disk: ServerDisk): string[] {
  const inSnapshot = disk.snapshots.findLast(({ configuration }) => configuration !== undefined);
  const changes = disk.logs.flatMap(({ records }) =>
    records.flatMap(({ transaction: { body } }) => (body.type === "reconfig" ? [body.data ?? ""] : [])),
  );
  return [inSnapshot?.configuration ?? "", ...changes];
}

export interface MemberConfiguration {
  readonly voters: ReadonlySet<number>;
  /** Equal for configurations with the same voters. */
  readonly key: string;
  /** The zxid of the transaction that introduced it; 0 for the initial configuration. */
  readonly version: Zxid;
}

/**
 * The lines `server.1=host:2888:3888:participant;2181`, `weight.1=1` and `version=100000007` of a
 * configuration. Observers and servers with the weight 0 have no vote.
 */
export function parseConfiguration(text: string): MemberConfiguration {
  const voters = new Set<number>();
  for (const [, id, address] of text.matchAll(/^\s*server\.(\d+)\s*[=:]\s*([^;\n]*)/gm)) {
    if (!/:observer\b/i.test(address ?? "")) voters.add(Number(id));
  }
  for (const [, id] of text.matchAll(/^\s*weight\.(\d+)\s*=\s*0\s*$/gm)) voters.delete(Number(id));
  const [, version = "0"] = /^\s*version=([0-9a-f]+)\s*$/m.exec(text) ?? [];
  return { voters, key: [...voters].sort().join(), version: Number.parseInt(version, 16) };
}
