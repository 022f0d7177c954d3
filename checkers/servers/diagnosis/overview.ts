import { ZnodeTree, hexZxid } from "../../../model/index.ts";
import { describeTreeDifference, reasonOf } from "../../verdicts/sentences/index.ts";
import { type ExaminedServer, isDecodedAfter, lastLoggedZxid, transactionsAfter } from "./server.ts";
import { namesOf } from "../names-of.ts";
import { treeDifferences } from "../transaction-logs/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { maxBy } from "../../support/collections.ts";

/** One row of the table of servers. What was not given is undefined. */
export interface ServerOverview {
  readonly name: string;
  readonly id: number | undefined;
  readonly currentEpoch: number | undefined;
  readonly acceptedEpoch: number | undefined;
  /** In hex. */
  readonly lastZxid: string | undefined;
  readonly znodes: number | undefined;
  readonly lastRole: string | undefined;
  readonly release: string;
  /** "yes" says only that it can load its data. */
  readonly starts: "yes" | "no" | "unknown" | undefined;
  /** Why it does not start, or why that is unknown. */
  readonly reason: string | undefined;
}

/** A server's row. A figure comes from its disk if possible, and else from its saved status or its log. */
export function overviewOf(server: ExaminedServer): ServerOverview {
  const { name, id, release, disk, status, now } = server;
  const zxid = lastZxidOnDisk(server) ?? status?.zxid ?? lastLoggedZxid(server);
  const state = now.state === "unknown" ? status?.role : now.state;
  return {
    name,
    id,
    release,
    currentEpoch: disk?.currentEpoch?.epoch,
    acceptedEpoch: disk?.acceptedEpoch?.epoch,
    lastZxid: zxid === undefined ? undefined : hexZxid(zxid),
    znodes: znodesOnDisk(server) ?? status?.nodes,
    lastRole: state === "serves" ? (now.role ?? state) : state,
    ...startColumnsOf(server),
  };
}

function lastZxidOnDisk({ start, newestZxid }: ExaminedServer): number | undefined {
  if (start?.starts === "yes") return start.zxid;
  return start?.starts === "no" ? newestZxid : undefined;
}

/** How many znodes the server would load. Its tree is needed only if transactions follow the snapshot. */
function znodesOnDisk(server: ExaminedServer): number | undefined {
  const { start } = server;
  const endsAtSnapshot = start?.starts === "yes" && start.zxid === start.snapshot?.zxid;
  return endsAtSnapshot ? start.snapshot?.nodes : treeAtStart(server)?.size;
}

function startColumnsOf(server: ExaminedServer): Pick<ServerOverview, "starts" | "reason"> {
  const { start, now } = server;
  if (start === undefined) return { starts: undefined, reason: undefined };
  if (start.doubt !== undefined) return { starts: "unknown", reason: start.doubt.reason };
  if (start.starts !== "yes") return { starts: start.starts, reason: reasonOf(start) };

  if (now.state === "has failed")
    return { starts: "unknown", reason: "its data can be loaded, but it ended with an error" };
  return { starts: "yes", reason: undefined };
}

/** The tree with which a server starts; undefined if it does not start, or if its files are too large. */
export function treeAtStart({ disk, start }: ExaminedServer): ZnodeTree | undefined {
  if (disk === undefined || start?.starts !== "yes") return undefined;
  const snapshotZxid = start.snapshot?.zxid ?? initialZxid;
  if (!isDecodedAfter(disk, snapshotZxid)) return undefined;
  const tree = start.snapshot === undefined ? new ZnodeTree() : start.snapshot.readTree?.();
  if (tree === undefined) return undefined;

  for (const { header, body } of transactionsAfter(disk, snapshotZxid))
    tree.applyWithoutResponse(header, body);
  return tree;
}

const shownMax = 5;

/** How the znodes of each server differ from those of the newest, in sentences. */
export function differingZnodes(servers: readonly ExaminedServer[]): readonly string[] {
  const starting = servers.filter(({ start }) => start?.starts === "yes");
  const newestServer = maxBy(starting, ({ newestZxid }) => newestZxid ?? initialZxid);
  if (newestServer === undefined) return [];
  const tree = treeAtStart(newestServer);
  if (tree === undefined) return [];
  return servers.flatMap((server) => {
    const other = server === newestServer ? undefined : treeAtStart(server);
    if (other === undefined) return [];
    const differences = [
      ...treeDifferences({ name: newestServer.name, tree }, { name: server.name, tree: other }),
    ];

    // Differences in metadata are spelled out only if there are no others.
    const inContent = differences.filter(({ field }) => field === "missing" || field === "data");
    const shownDifferences = (inContent.length > 0 ? inContent : differences).slice(0, shownMax);
    const sentences = shownDifferences.map((difference) => describeTreeDifference(difference));
    const omitted = differences.length - shownDifferences.length;
    if (omitted > 0)
      sentences.push(`${omitted} more znodes differ between ${namesOf([newestServer, server])}`);
    return sentences;
  });
}
