import {
  type Finding,
  type FindingKind,
  blamedServers,
  findingKinds,
  logKinds,
  sourceOf,
} from "../../../model/findings/index.ts";
import { parentPath } from "../../../model/sequential/znodes/index.ts";
import { type Zxid, makeZxid } from "../../../model/zxid.ts";
import { type Subject, commonFields, subjectOf } from "./subject.ts";

/** These kinds say that data differ. Without a field, they do not say how. */
const divergences: ReadonlySet<FindingKind> = new Set([
  "digest-mismatch",
  "digest-unexplained",
  "digests-differ",
  "trees-differ",
  "commit-failed",
]);

/** These kinds say that a server does not serve, and not why. */
const outages: ReadonlySet<FindingKind> = new Set(["server-down", "not-serving"]);

const missedEvents: ReadonlySet<FindingKind> = new Set(["missed-watch-event", "missed-change-on-reconnect"]);

/** These kinds name a write that responses or disks lack. */
const lostWrites: ReadonlySet<FindingKind> = new Set([
  "lost-write",
  "missing-write",
  "lost-observed-write",
  "write-not-on-quorum",
  "write-without-effect",
  "write-replaced",
]);

/** These kinds name transactions that a server lacks, or should not have. */
const wrongLogs: ReadonlySet<FindingKind> = new Set([
  "hole-in-log",
  "epoch-end-missing",
  "uncommitted-kept",
  "logged-out-of-order",
  "prefixes-differ",
  "write-skipped",
]);

/** True if the finding proves that some server has wrong data. */
export function showsWrongData(finding: Finding): boolean {
  const { kind } = finding;
  const isWrongHistory = lostWrites.has(kind) || wrongLogs.has(kind) || divergences.has(kind);
  return isWrongHistory || subjectOf(finding, "").field !== undefined;
}

/** True if a finding with this subject says that something is wrong, but not what. */
export function isVague({ field }: Subject, { kind }: Finding): boolean {
  return field === undefined && (divergences.has(kind) || outages.has(kind) || kind === "prefixes-differ");
}

/** What the findings of one group prove. Most of them repeat each other. */
export class Proof {
  /** The responses that are wrong, and those that prove a lost write. */
  readonly #responses = new Set<number>();
  readonly #signsOfLoss = new Set<number>();
  readonly #transactions: readonly ZxidRange[];
  /** The earliest finding of each kind and blame, by znode. A later one can explain no more. */
  readonly #earliest = new Map<string, Map<string, Seen>>();

  constructor(subject: Subject, findings: readonly Finding[]) {
    this.#transactions = merged(findings.map(transactionsOf).filter((range) => range !== undefined));
    for (const finding of findings) {
      const { kind, blame, events } = finding;
      if (events.length > 0) this.#responses.add(events.at(-1)!);
      if (lostWrites.has(kind)) for (const index of events) this.#signsOfLoss.add(index);
      const key = `${kind} ${blamedServers(blame).join()} ${missedEvents.has(kind) ? finding.session : ""}`;
      for (const znode of [...(missedEvents.has(kind) ? [] : [anywhere]), ...znodesOf(finding)]) {
        const earliest = this.#earliest.getOrInsertComputed(znode, () => new Map<string, Seen>());
        const before = earliest.get(key)?.finding;
        if (before === undefined || isEarlier(finding, before)) earliest.set(key, { ...subject, finding });
      }
    }
  }

  /** True if the finding rests on a response that is wrong, misses the same transaction, or follows. */
  covers(seen: Seen): boolean {
    const { kind, events } = seen.finding;
    if (this.#responses.has(events.at(-1) ?? NaN)) return true;
    const isDoubtful = (index: number): boolean => this.#responses.has(index) || this.#signsOfLoss.has(index);
    if (findingKinds[kind] === "data" && events.some(isDoubtful)) return true;
    const range = transactionsOf(seen.finding);
    if (range && this.#transactions.some(([from, to]) => from <= range[1] && range[0] <= to)) return true;
    const causesAt = (znode: string | undefined): Seen[] => [
      ...(this.#earliest.get(znode ?? "")?.values() ?? []),
    ];
    return (
      causesAt(anywhere).some((cause) => followsOnServer(seen, cause)) ||
      causesAt(znodesOf(seen.finding)[0]).some(
        (cause) => followsAtZnode(seen, cause) || firesLate(seen.finding, cause.finding),
      )
    );
  }
}

/** No path looks like this. */
const anywhere = "*";

type ZxidRange = readonly [Zxid, Zxid];

/** Joins ranges that touch. Lost transactions mostly come in a row. */
function merged(ranges: readonly ZxidRange[]): readonly ZxidRange[] {
  const result: [Zxid, Zxid][] = [];
  for (const [from, to] of ranges.toSorted(([a], [b]) => a - b)) {
    const last = result.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else result.push([from, to]);
  }
  return result;
}

/** The transactions that some server lacks or should not have. Other zxids only say when a finding showed. */
function transactionsOf({ kind, zxid, lastZxid, details }: Finding): ZxidRange | undefined {
  if (sourceOf(kind) === "messages") {
    const sent = details?.["zxid"] as readonly [number, number] | undefined;
    return sent && [makeZxid(...sent), makeZxid(...sent)];
  }
  const isAboutThem = wrongLogs.has(kind) || lostWrites.has(kind);
  return isAboutThem && zxid !== undefined ? [zxid, lastZxid ?? zxid] : undefined;
}

type Seen = Subject & { readonly finding: Finding };

/** True if `cause` proves the wrong history of a server, or the error, that `effect` shows again. */
function followsOnServer(effect: Seen, cause: Seen): boolean {
  const { kind } = effect.finding;
  const earlier = cause.finding;
  const isLater = !isEarlier(effect.finding, earlier);
  if (outages.has(kind)) return isLater && canStopServer(earlier) && sharesServer(effect, cause);
  if (divergences.has(kind) && effect.field === undefined) {
    // Every write checks the digest, while a wrong field shows only in the next read or snapshot.
    const isWrongByThen = cause.field !== undefined || (isLater && showsWrongData(earlier));
    return isWrongByThen && mayShareServer(effect, cause);
  }
  const complainsOfData = kind in logKinds && findingKinds[kind] === "data";
  return (
    wrongLogs.has(earlier.kind) &&
    (showsTree(effect) || complainsOfData) &&
    isLater &&
    sharesServer(effect, cause)
  );
}

/** True if `cause` proves that the znode of `effect`, or one of its children, has missed a write before. */
function followsAtZnode(effect: Seen, cause: Seen): boolean {
  // A lost write says more than the wrong response before it.
  if (
    lostWrites.has(effect.finding.kind) &&
    !lostWrites.has(cause.finding.kind) &&
    sourceOf(cause.finding.kind) !== "disks"
  )
    return false;
  const hasMissedWrite = lostWrites.has(cause.finding.kind) || commonFields.has(cause.field ?? "");
  return (
    hasMissedWrite &&
    showsTree(effect) &&
    !isEarlier(effect.finding, cause.finding) &&
    mayShareServer(effect, cause)
  );
}

/** A watch that has missed its change stays set, and then fires for a later one. */
function firesLate(effect: Finding, cause: Finding): boolean {
  const isSameWatch = effect.session === cause.session && effect.path === cause.path;
  return (
    effect.kind === "unexpected-watch-event" &&
    missedEvents.has(cause.kind) &&
    isSameWatch &&
    !isEarlier(effect, cause)
  );
}

function showsTree({ field, dependsOn, finding }: Seen): boolean {
  return field !== undefined || dependsOn !== undefined || lostWrites.has(finding.kind);
}

/** An error in a server's own log. A server continues after a wrong digest. */
function canStopServer({ kind }: Finding): boolean {
  return kind in logKinds && !divergences.has(kind);
}

/** By zxid if both have one, and otherwise by time. */
export function isEarlier(finding: Finding, other: Finding): boolean {
  const field = finding.zxid !== undefined && other.zxid !== undefined ? "zxid" : "timeNs";
  return (finding[field] ?? Infinity) < (other[field] ?? 0);
}

function sharesServer(one: Seen, other: Seen): boolean {
  const servers = blamedServers(one.finding.blame);
  return blamedServers(other.finding.blame).some((server) => servers.includes(server));
}

function mayShareServer(one: Seen, other: Seen): boolean {
  return (
    [one, other].some(({ finding }) => blamedServers(finding.blame).length === 0) || sharesServer(one, other)
  );
}

/** The znode of a finding, and then its parent, which lists it. */
function znodesOf({ path: own, details }: Finding): readonly string[] {
  const path = own ?? (details?.["difference"] as { readonly path?: string } | undefined)?.path;
  return path === undefined ? [] : [path, parentPath(path)];
}
