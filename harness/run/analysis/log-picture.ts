import { minBy, omitUndefined, withPrevious } from "../../../checkers/support/collections.ts";
import { diskViolationsOf, runsOf, type Verdict } from "../../../checkers/index.ts";
import {
  type Event,
  type PictureItem,
  type PicturePart,
  type ServerDisk,
  type Zxid,
  blamedServers,
  fieldsOf,
  formatZxid,
} from "../../../model/index.ts";
import { fromTheWorst } from "../../../checkers/verdicts/verdict.ts";
import { lettersIn, type MarkedPicture, type ModelPicture } from "../../../results/index.ts";

/*
 * Draws the servers' transaction logs side by side. The zxids are cut into columns wherever some server's log
 * begins or ends a range. If s1 has 1:1 to 1:5 and s2 has 1:1 to 1:3, the columns are 1:1–1:3 and 1:4–1:5.
 * Only the few columns around the first lost write are shown. Here a client has seen 1:4, and s2 has lost it:
 *
 *           1:1–1:3    1:4        2:1–2:6
 *     s1    on disk    on disk    on disk
 *     s2    on disk    lost       on disk
 *     s3    on disk    absent     absent      (s3 is only behind)
 */

/** More columns would not fit into one line. */
const columnsMax = 6;
const writes: ReadonlySet<string> = new Set(["create", "setData", "setACL", "delete", "multi"]);

/** Both ends are included. */
interface ZxidRange {
  readonly from: Zxid;
  readonly to: Zxid;
}

/** Transactions that each server either has or lacks as a whole. */
interface Column {
  readonly from: Zxid;
  to: Zxid;
  /** For each server, in the order of the disks. */
  readonly states: readonly ColumnState[];
}

/** "absent" means that a server lacks the transactions without having lost them. */
type ColumnState = "on disk" | "lost" | "absent";

/** The zxids on one server's disk. */
interface StoredZxids {
  readonly logged: readonly ZxidRange[];
  readonly snapshots: readonly Zxid[];
}

/**
 * The transaction logs of real servers in the form of a model's picture. A write that was acknowledged or
 * read is lost on a server that has logged later ones without it, unless a snapshot stands in for it. If none
 * is lost, the picture shows and marks the transaction of the worst violation in `verdicts`.
 */
export function pictureOfLogs(
  disks: readonly ServerDisk[],
  events: readonly Event[],
  verdicts: readonly Verdict[] = [],
): MarkedPicture {
  const allColumns = splitIntoColumns(disks, events);
  const [violation] = fromTheWorst(verdicts).flatMap(diskViolationsOf);
  const firstLost = allColumns.find(hasLoss);
  const violating = violation && allColumns.find((column) => contains(column, Number(violation.zxid)));

  const columns = columnsAround(allColumns, firstLost ?? violating);
  const isCut = columns.length < allColumns.length;
  const label = isCut ? "part of log" : "log";
  const picture = disks.map((disk, server) => {
    const items = columns.flatMap((column): readonly PictureItem[] => {
      const state = column.states[server]!;
      return state === "absent" ? [] : [{ text: formatColumn(column), state }];
    });
    return drawServer(disk, label, items);
  });

  if (firstLost !== undefined) return { picture, marked: lossMarks(columns, disks) };
  if (violation === undefined || violating === undefined) return { picture, marked: [] };
  return { picture, marked: [formatColumn(violating), ...blamedServers(violation.blame)] };
}

function hasLoss({ states }: Column): boolean {
  return states.includes("lost");
}

/** The texts to mark: the columns with lost writes, and the servers that have lost them. */
function lossMarks(columns: readonly Column[], disks: readonly ServerDisk[]): readonly string[] {
  const losers = disks.filter((_, server) => columns.some(({ states }) => states[server] === "lost"));
  return [...columns.filter(hasLoss).map(formatColumn), ...losers.map(({ name }) => name)];
}

/** As many columns as fit, beginning one before `focus`. Without a focus, the last ones. */
function columnsAround(columns: readonly Column[], focus: Column | undefined): readonly Column[] {
  if (focus === undefined) return columns.slice(-columnsMax);
  const start = Math.max(0, Math.min(columns.length - columnsMax, columns.indexOf(focus) - 1));
  return columns.slice(start, start + columnsMax);
}

function drawServer(disk: ServerDisk, label: string, items: readonly PictureItem[]): PicturePart {
  const { name, currentEpoch, acceptedEpoch, snapshots } = disk;
  const rows = [{ label, items }];
  const snapshot = snapshots.findLast(({ invalid, zxid }) => invalid === undefined && zxid > 0);
  if (snapshot !== undefined)
    rows.push({ label: "snapshot", items: [{ text: `at ${formatZxid(snapshot.zxid)}` }] });

  const isAhead = acceptedEpoch !== undefined && acceptedEpoch.epoch !== currentEpoch?.epoch;
  return {
    name,
    ...omitUndefined({ epoch: currentEpoch?.epoch }),
    facts: isAhead ? [`accepted epoch ${acceptedEpoch.epoch}`] : [],
    rows,
  };
}

/** The model's picture with the names of the real servers that played its parts, and in their order. */
export function withRealNames(
  model: ModelPicture,
  servers: readonly string[],
  events: readonly Event[],
): ModelPicture {
  // A schedule names servers by letters, which link the two namings. If L is s1 in the model and s3 in the
  // run, then "s1" becomes "s3".
  const realNameByLetter = lettersIn(events, servers);
  const realNames = new Map([...realNameByLetter].map(([letter, server]) => [model.cast[letter], server]));
  const rename = (text: string): string =>
    text.replaceAll(/\bs\d+\b/g, (name) => realNames.get(name) ?? name);
  const picture = model.picture.map(({ name, facts = [], ...rest }) => ({
    ...rest,
    name: rename(name),
    facts: facts.map(rename),
  }));
  return {
    picture: picture.toSorted((one, other) => one.name.localeCompare(other.name)),
    marked: model.marked.map(rename),
    sentence: rename(model.sentence),
    cast: Object.fromEntries(realNameByLetter),
  };
}

function contains({ from, to }: ZxidRange, zxid: Zxid): boolean {
  return from <= zxid && zxid <= to;
}

function hasLogged({ logged }: StoredZxids, zxid: Zxid): boolean {
  return logged.some((range) => contains(range, zxid));
}

/** True if the zxid falls into a gap of the server's log that no snapshot covers. */
function hasSkipped(server: StoredZxids, zxid: Zxid): boolean {
  if (hasLogged(server, zxid)) return false;
  const starts = server.logged.map(({ from }) => from);
  // Before its first log, a server may have purged both the logs and their snapshots.
  if (!starts.some((start) => start < zxid)) return false;

  const laterStarts = starts.filter((start) => start > zxid);
  const gapEnd = minBy(laterStarts, (start) => start);
  // A server that has logged nothing later is only behind.
  if (gapEnd === undefined) return false;
  // A server that catches up by SNAP gets a snapshot instead of the transactions, which leaves a harmless
  // gap. A snapshot from after the gap proves nothing, because the server may have taken it without them.
  return !server.snapshots.some((snapshot) => zxid <= snapshot && snapshot < gapEnd);
}

/** The zxids at which some server's state may change, in ascending order. */
function columnBoundaries(servers: readonly StoredZxids[], lost: ReadonlySet<Zxid>): readonly Zxid[] {
  const logEdges = servers.flatMap(({ logged }) => logged).flatMap(({ from, to }) => [from, to + 1]);
  const lossEdges = [...lost].flatMap((zxid) => [zxid, zxid + 1]);
  return [...new Set([...logEdges, ...lossEdges])].toSorted((a, b) => a - b);
}

/** Ranges that no server has or has lost are left out. Neighbours with the same states become one column. */
function splitIntoColumns(disks: readonly ServerDisk[], events: readonly Event[]): readonly Column[] {
  const servers = disks.map((disk): StoredZxids => ({
    logged: runsOf(disk).flatMap(({ runs }) => runs),
    snapshots: disk.snapshots.map(({ zxid }) => zxid),
  }));
  // Servers may rightly drop a proposal that was never committed. So only a write that a client has seen can
  // count as lost.
  const known = new Set(events.flatMap(writesKnownBy));
  const lost = new Set([...known].filter((zxid) => servers.some((server) => hasSkipped(server, zxid))));

  const columns: Column[] = [];
  for (const { previous: from, current: nextBoundary } of withPrevious(columnBoundaries(servers, lost))) {
    // No state changes between two boundaries, so the first zxid stands for the whole range.
    const states = servers.map((server): ColumnState => {
      if (hasLogged(server, from)) return "on disk";
      return lost.has(from) && hasSkipped(server, from) ? "lost" : "absent";
    });
    if (states.every((state) => state === "absent")) continue;

    const last = columns.at(-1);
    const to = nextBoundary - 1;
    if (last?.states.join() === states.join()) last.to = to;
    else columns.push({ from, to, states });
  }
  return columns;
}

/** The write that a response acknowledges, or whose data it shows. */
function writesKnownBy({ type, f, zxid, value }: Event): readonly Zxid[] {
  const written = writes.has(f) ? zxid : fieldsOf(fieldsOf(value)["stat"])["mzxid"];
  return type === "ok" && typeof written === "number" ? [written] : [];
}

function formatColumn({ from, to }: Column): string {
  return from === to ? formatZxid(from) : `${formatZxid(from)}–${formatZxid(to)}`;
}
