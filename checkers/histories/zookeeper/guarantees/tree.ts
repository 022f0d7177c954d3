import { formatCount } from "../../../../model/plural.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { sumBy } from "../../../support/collections.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import { type StatMisfit, asKind, withRemarks } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { forEachStat, lengthOf } from "../history/for-each-stat.ts";
import { type ZnodeCall, type WritePart, anyVersion } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type Contradiction, reportContradiction } from "../scan/contradictions.ts";
import type { ResponseCounts, ServerCounts, ZxidScan } from "../scan/zxid-scan.ts";
import type { AppliedRefusal, RefusedWrites } from "./refused-writes.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import type { Stat } from "../../../../model/history/index.ts";
import {
  childPath,
  isSequential,
  noOwner,
  requestedNames,
} from "../../../../model/sequential/znodes/index.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/** The guarantees about the contents of responses. It sorts the scan's findings into them. */
export class TreeGuarantees {
  readonly writes: GuaranteeCheck = beginCheck("writes-linearizable");
  readonly reads: GuaranteeCheck = beginCheck("reads-from-snapshot");
  readonly #multi = beginCheck("multi");
  readonly #ephemerals = beginCheck("ephemerals");
  /** The sessions that have expired at an unknown zxid. Their znodes may have outlived them. */
  readonly #undatedEnds = new Set<string>();

  /** `refused` is undefined if the scan has found nothing wrong. */
  verdicts(
    history: ZookeeperHistory,
    scan: ZxidScan,
    refused: RefusedWrites | undefined,
  ): Record<"writes" | "reads" | "multi" | "ephemerals", Verdict> {
    for (const { event } of history.sessions)
      if (event.f === "session-expired" && !scan.tree.endedSessions.has(event.session))
        this.#undatedEnds.add(event.session);
    history.answered.forEach((call) => this.#visit(call, history));
    for (const call of scan.timeline.uncommitted) {
      const details = { answered: referTo(call) };
      this.#of(call).broken({
        kind: "uncommitted-zxid",
        details,
        at: call.reply,
        with: [call.invocation],
        path: call.path,
      });
    }
    if (refused !== undefined) this.#report(history, scan, refused);
    const { placed } = scan.timeline;
    if (placed.length > 0) this.writes.count("unanswered writes found to have happened", placed.length);
    const order = "acknowledged writes have one order that fits real time and explains every response";
    return {
      writes: countedVerdict(this.writes, history, scan, order, "writes"),
      reads: countedVerdict(this.reads, history, scan, "reads show the tree at their zxid", "reads"),
      multi: this.#multi.verdict("a multi takes effect as a whole", "multis"),
      ephemerals: this.#ephemerals.verdict(
        "ephemeral nodes live as long as their session, and disappear in one step",
        "ephemeral nodes",
      ),
    };
  }

  #of({ isWrite }: ZnodeCall): GuaranteeCheck {
    return isWrite ? this.writes : this.reads;
  }

  #visit(call: ZnodeCall, { newestReplies }: ZookeeperHistory): void {
    checkStatFields(call, this.#of(call));
    checkNewVersions(call, this.writes);
    // A new ensemble answers with the zxid 0.
    const lacksZxid =
      call.zxid < 0 ||
      (call.zxid === 0 && call.readsTree && newestReplies.writes.before(call.invokedAt) !== undefined);
    if (lacksZxid && (call.readsTree || call.isWrite))
      this.#of(call).notChecked("their replies have no zxid", 1, call.server);
    if (!hasZxid(call)) return;
    if (call.op === "multi" && call.hasOwnZxid) this.#multi.checked();
    if (call.outcome !== "ok" || (call.op !== "multi" && !call.createsEphemeral)) return;
    const created = call.parts.filter((part) => part.op === "create" && part.mode.startsWith("ephemeral"));
    this.#ephemerals.checked(created.length);
    if (this.#undatedEnds.has(call.session)) this.#ephemerals.count("in part", created.length);
  }

  #report(
    history: ZookeeperHistory,
    { contradictions, timeline, options }: ZxidScan,
    refused: RefusedWrites,
  ): void {
    const { events } = history;
    const unwritten = new Map(
      (options.isWhole ? findUnwrittenData(history) : []).map((read) => [read.call, read]),
    );
    const shownPaths = shownPathsByZxid(history);
    const reported = new Set([...unwritten.keys()].map(({ completedAt }) => completedAt));
    const wrongWrites = new Set<ZnodeCall | undefined>(
      contradictions.filter(({ call, isLogged }) => call.isWrite && !isLogged).map(({ call }) => call),
    );
    for (const contradiction of withoutRepeats(contradictions)) {
      const { call, path, kind, source: { write } = {} } = contradiction;
      const report = withRefusal(reportContradiction(contradiction, events), refused.shownWith(call, path));
      // The tree follows a write even if its result is wrong, and a correct server does not.
      const blame = wrongWrites.has(write?.call) ? unknownBlame : report.blame;
      const isUnwritten = unwritten.get(call)?.path === path && unwritten.delete(call);
      const finding: BrokenGuarantee = isUnwritten
        ? asKind("unwritten-data", { ...report, blame: undefined })
        : { ...report, blame };
      this.#of(call).broken(finding);
      // A multi is not atomic if this part of it is missing, and a read has shown another part.
      const shownParts = write?.call?.op === "multi" ? [...(shownPaths.get(write.zxid) ?? [])] : [];
      const isTorn = contradiction.tornMulti !== undefined || shownParts.some((other) => other !== path);
      if (isTorn || (call.op === "multi" && kind !== "multi-without-stat")) this.#multi.broken(finding);
      if (kind === "surviving-ephemeral" || kind === "missing-ephemeral") this.#ephemerals.broken(finding);
      reported.add(call.completedAt);
    }
    for (const read of unwritten.values()) this.reads.broken(describeUnwritten(read));
    for (const { path, zxid, type, shownAt } of timeline.unrequested) {
      if (reported.has(shownAt)) continue;
      const at = new EventReference(events, shownAt);
      const applied = refused.appliedAt(path, zxid);
      const details = { shownBy: at.place, zxid, path, type };
      this.reads.broken(withRefusal({ kind: "unrequested-change", details, at, path, zxid }, applied));
    }
  }
}

/** Names the refused write that has taken effect, if one has. */
function withRefusal(report: BrokenGuarantee, refusal: AppliedRefusal | undefined): BrokenGuarantee {
  if (refusal === undefined) return report;
  const { write, shownBy, zxid } = refusal;
  const applied = { write: referToWrite(write), shownBy: referTo(shownBy), zxid };
  const events = [write.invocation, write.reply, shownBy.invocation, shownBy.reply];
  return { ...withRemarks(report, { applied }), with: [...(report.with ?? []), ...events] };
}

function countedVerdict(
  guarantee: GuaranteeCheck,
  { faults, events }: ZookeeperHistory,
  { countsByServer, refusals }: ZxidScan,
  what: string,
  unit: keyof ServerCounts,
): Verdict {
  for (const [server, counts] of countsByServer)
    guarantee.checked(counts[unit].full + counts[unit].part, server);
  for (const { isWrite, server, error, invokedAt, completedAt } of refusals) {
    if (isWrite !== (unit === "writes")) continue;
    // A server without a leader, or without the session, is right to refuse for as long as the fault lasts.
    if (faults.overlap(events.timeAt(invokedAt), events.timeAt(completedAt)))
      guarantee.tolerate("refusals during faults");
    else guarantee.excuse("errors of sessions and settings", server, `they were refused with ${error}`);
  }

  const total = (field: keyof ResponseCounts): number =>
    sumBy(countsByServer.values(), (counts) => counts[unit][field]);
  guarantee.count("in full", total("full"));
  guarantee.count("in part", total("part"));
  if (total("none") > 0) guarantee.count("not about the tree", total("none"));
  const extent = `, ${formatCount(total("full"))} checked in full and ${formatCount(total("part"))} in part`;
  return guarantee.verdict(what, unit, undefined, extent);
}

/** A server with wrong data gives the same wrong response again and again. */
function withoutRepeats(contradictions: readonly Contradiction[]): readonly Contradiction[] {
  const seen = new Set<string>();
  return contradictions.filter(({ call, path, expected, found, source }) => {
    const key = JSON.stringify([call.server, call.op, path, expected, found, source?.write?.zxid]);
    return !seen.has(key) && seen.add(key);
  });
}

/** By zxid: the paths that reads have shown as that transaction left them. */
function shownPathsByZxid({ answered }: ZookeeperHistory): ReadonlyMap<Zxid, ReadonlySet<string>> {
  const paths = new Map<Zxid, Set<string>>();
  for (const call of answered.filter(({ isWrite }) => !isWrite))
    forEachStat(call, (path, { mzxid }) => paths.getOrInsertComputed(mzxid, () => new Set()).add(path));
  return paths;
}

/** Each Stat of a response must fit itself, and the data and children that come with it. */
function checkStatFields(call: ZnodeCall, guarantee: GuaranteeCheck): void {
  forEachStat(call, (path, stat, { children }, data) => {
    const wrong = findMisfit(stat, data, children);
    if (wrong === undefined) return;
    const details = { operation: referTo(call), path, wrong };
    guarantee.broken({ kind: "inconsistent-stat", details, at: call.reply, with: [call.invocation], path });
  });
}

/** A write that names the version -1 matches every version. So no znode may get that one. */
function checkNewVersions(call: ZnodeCall, guarantee: GuaranteeCheck): void {
  if (call.outcome !== "ok") return;
  call.parts.forEach(({ op, path }, at) => {
    if (op !== "setData" && op !== "setACL") return;
    const field = op === "setACL" ? "aversion" : "version";
    if (call.statAt(at)?.[field] !== anyVersion) return;
    guarantee.broken({
      kind: "version-minus-one",
      details: { write: referTo(call), path, field },
      at: call.reply,
      with: [call.invocation],
      blame: unknownBlame,
      path,
    });
  });
}

function findMisfit(
  { cversion, numChildren, ephemeralOwner, dataLength }: Stat,
  data: string | null | undefined,
  children: readonly string[] | undefined,
): StatMisfit | undefined {
  // cversion is creates + deletes, and numChildren is creates - deletes, so their sum is even.
  if (((cversion + numChildren) & 1) !== 0 || numChildren < 0) return { cversion, numChildren };
  if (ephemeralOwner !== noOwner && numChildren !== 0) return { ephemeralOwner, numChildren };
  const bytes = data === undefined ? undefined : lengthOf(data);
  if (bytes !== undefined && bytes !== dataLength) return { dataLength, bytes };
  const listed = children?.length ?? numChildren;
  return listed === numChildren ? undefined : { numChildren, listed };
}

/** A read that shows what no client tried to write. */
export interface UnwrittenData {
  readonly call: ZnodeCall;
  /** The znode with the wrong data, or the child that nobody tried to create. */
  readonly path: string;
}

/**
 * Finds reads that show data which no client has sent for that znode, or a child that no client has tried to
 * create. Refused and unanswered requests count as well, so not even a lost or uncommitted transaction can
 * explain such a read. The history must have all writes since its first one. O(n).
 */
function findUnwrittenData({
  calls,
  creates,
  writesWithZxid,
  floor,
}: ZookeeperHistory): readonly UnwrittenData[] {
  const written = new WrittenData(calls.flatMap(({ parts }) => parts));
  const createdAt = new Map(creates.map(({ createdPath, zxid }) => [createdPath, zxid]));
  const acknowledged = Map.groupBy(
    writesWithZxid.filter(({ outcome }) => outcome === "ok"),
    ({ zxid }) => zxid,
  );

  /** False if the read may show a write from before the history, whose zxids begin at `floor`. */
  const isWithinHistory = ({ path, stat, dataRead, zxid }: ZnodeCall): boolean => {
    // Data are as old as their last change. A child may be as old as its parent.
    const oldestShown = dataRead === undefined ? stat?.czxid : stat?.mzxid;
    if (oldestShown !== undefined) return oldestShown >= floor;
    // Without a Stat, the history must have created the znode before the read.
    return (createdAt.get(path) ?? Infinity) <= zxid;
  };

  /** A server sets data and mzxid together. So if the write with that zxid is known, only its data count. */
  const hasWrittenData = ({ path, stat, dataRead }: ZnodeCall): boolean => {
    const writesAtMzxid = (stat && acknowledged.get(stat.mzxid)) ?? [];
    const dataAtMzxid = new WrittenData(writesAtMzxid.flatMap(({ parts }) => parts)).forPath(path);
    // Otherwise the data of any request for this path will do, even those of a refused or unanswered one.
    const candidates = dataAtMzxid.length > 0 ? dataAtMzxid : written.forPath(path);
    return candidates.some((data) => data.has(dataRead ?? ""));
  };

  return calls.flatMap((call) => {
    const { path, dataRead, children = [] } = call;
    // Servers write below /zookeeper themselves.
    if (!isWithinHistory(call) || path.startsWith("/zookeeper/")) return [];
    if (dataRead !== undefined) return hasWrittenData(call) ? [] : [{ call, path }];
    return children
      .map((name) => ({ call, path: childPath(path, name) }))
      .filter((child) => written.forPath(child.path).length === 0);
  });
}

function describeUnwritten({ call, path }: UnwrittenData): BrokenGuarantee {
  return {
    kind: "unwritten-data",
    details: { read: referTo(call), path, data: call.dataRead },
    at: call.reply,
    with: [call.invocation],
    path,
  };
}

/** The data that some requests have tried to write, by path. Null counts as the empty text. */
class WrittenData {
  readonly #byPath = new Map<string, Set<string>>();
  /** For sequential creates: by the path without its number. */
  readonly #byPrefix = new Map<string, Set<string>>();

  constructor(requests: readonly WritePart[]) {
    for (const request of requests) {
      if (request.op !== "create" && request.op !== "setData") continue;
      const index = request.op === "create" && isSequential(request.mode) ? this.#byPrefix : this.#byPath;
      index.set(request.path, (index.get(request.path) ?? new Set<string>()).add(request.data ?? ""));
    }
  }

  /**
   * The data of the requests that can have written this znode; an empty list if there are none. For
   * /q/n-0000000007, those are the requests for that path and the sequential creates of /q/n-.
   */
  forPath(path: string): readonly ReadonlySet<string>[] {
    const numbered = requestedNames(path).map((prefix) => this.#byPrefix.get(prefix));
    return [this.#byPath.get(path), ...numbered].filter((data) => data !== undefined);
  }
}
