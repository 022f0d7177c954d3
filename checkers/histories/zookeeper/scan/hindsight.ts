import type { Stat } from "../../../../model/history/index.ts";
import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { searchFirst } from "../../../../model/ascending.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { configPath } from "../history/server-managed.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { Mismatch } from "./contradictions.ts";
import { countCauses, type Era, type Gaps } from "./gaps.ts";
import { type Commit, type ZnodeEffect, effectsOf, type Timeline } from "./timeline.ts";
import type { CauseKind } from "./unanswered.ts";
import { createsIn, hasFirstAcl, type ZnodePart } from "./znode.ts";

/** The first Stat of a znode after a gap. */
export interface LaterStat {
  readonly era: Era;
  readonly stat: Stat;
  readonly call: ZnodeCall;
  /** For each part: the era since which no unknown transaction has changed it. */
  readonly quietSince: Readonly<Record<ZnodePart, Era>>;
}

/** How often each kind of write has changed a znode. */
type Counts = Record<"setData" | "setACL" | "create child" | "delete child", number>;

/** A path while the timeline is read. */
class Trace {
  readonly sightings: LaterStat[] = [];
  /** The last Stat's response, or the create. */
  call: ZnodeCall | undefined;
  era: Era = 0;
  czxid: Zxid | undefined;
  /** The zxids of the last known changes. */
  mzxid: Zxid = 0;
  pzxid: Zxid = 0;
  /** Those of the last Stat, and the known writes since. */
  counts: Counts = noCounts();
}

/**
 * What later Stats prove about the gaps before them. A Stat dates the last change of each part, and counts
 * all changes. If two Stats differ by exactly the known writes between them, no gap has touched that part.
 */
export class LaterStats {
  /** The Stats whose dates or counts no transactions in the gaps can explain. */
  readonly impossible: Map<ZnodeCall, Mismatch> = new Map();
  /** The sightings whose Stat a second server has shown too. */
  readonly confirmed: Set<ZnodeCall> = new Set();
  readonly #gaps: Gaps;
  readonly #traces = new Map<string, Trace>();
  #era: Era = 0;

  constructor({ moments, gaps }: Timeline) {
    this.#gaps = gaps;
    moments.forEach((moment) => {
      if (moment.is === "gap") this.#era++;
      else if (moment.is === "commit") this.#addCommit(moment);
      else if (moment.is === "call" && !moment.isWrite) forEachStat(moment, this.#addStat);
    });
  }

  /** The first Stat of the path in this era or a later one. */
  nextSighting(path: string, era: Era): LaterStat | undefined {
    return searchFirst(this.#traces.get(path)?.sightings ?? [], (sighting) => sighting.era >= era);
  }

  #traceOf(path: string): Trace {
    return this.#traces.getOrInsertComputed(path, () => new Trace());
  }

  #addCommit(commit: Commit): void {
    const { call, zxid } = commit;
    effectsOf(commit).forEach((effect, at) => {
      this.#addEffect(effect, commit);
      const stat = call?.zxid === zxid ? call.statAt(at) : undefined;
      if (stat !== undefined) this.#addStat(effect.path, stat, call!);
    });
  }

  #addEffect({ op, path }: ZnodeEffect, { zxid, call }: Commit): void {
    if (op === "check") return;
    const trace = this.#traceOf(path);
    if (op === "setData" || op === "setACL") {
      trace.counts[op]++;
      if (op === "setData") trace.mzxid = zxid;
      return;
    }
    trace.call = call;
    trace.era = this.#era;
    trace.czxid = op === "create" ? zxid : undefined;
    trace.counts = noCounts();
    const parent = this.#traceOf(parentPath(path));
    parent.counts[op === "create" ? "create child" : "delete child"]++;
    parent.pzxid = zxid;
  }

  readonly #addStat = (path: string, stat: Stat, call: ZnodeCall): void => {
    const trace = this.#traceOf(path);
    const last = trace.sightings.at(-1);
    if (last?.call.showsStatOf(call) === true && last.call.server !== call.server)
      this.confirmed.add(last.call);
    // A server also stores the root under the empty path, which no write names.
    if (trace.era === this.#era || path === configPath || path === "") return;
    const counts = countsIn(stat);
    const mismatch = this.#findWrongDate(path, stat, trace) ?? this.#findWrongCount(path, stat, trace);
    if (mismatch !== undefined) this.impossible.set(call, mismatch);

    const isExplained = (kind: keyof Counts): boolean =>
      trace.czxid === stat.czxid && trace.counts[kind] === counts[kind];
    const since = (zxid: Zxid, isQuiet: boolean): Era =>
      Math.min(this.#gaps.eraAt(zxid), isQuiet ? trace.era : Infinity);
    const quietSince = {
      life: since(stat.czxid, false),
      data: since(stat.mzxid, isExplained("setData")),
      children: since(stat.pzxid, isExplained("create child") && isExplained("delete child")),
      acl: since(hasFirstAcl(stat) ? stat.czxid : call.zxid, isExplained("setACL")),
    };
    trace.sightings.push({ era: this.#era, stat, call, quietSince });
    trace.call = call;
    trace.era = this.#era;
    trace.czxid = stat.czxid;
    trace.counts = counts;
  };

  /** A date that no known write of the znode has must lie in a gap. */
  #findWrongDate(path: string, stat: Stat, trace: Trace): Mismatch | undefined {
    for (const field of ["czxid", "mzxid", "pzxid"] as const) {
      const zxid = stat[field];
      if (zxid === trace[field] || (field !== "czxid" && zxid === stat.czxid)) continue;
      const gap = this.#gaps.around(zxid);
      if (gap === undefined || (gap.session !== undefined && field !== "pzxid"))
        return { path, found: { field, value: zxid }, expected: { isOtherTransaction: true } };
    }
    return undefined;
  }

  /** A count has grown by the known writes, and by no more than the unanswered ones besides. */
  #findWrongCount(path: string, stat: Stat, trace: Trace): Mismatch | undefined {
    const isSameZnode = trace.czxid === stat.czxid;
    const from = isSameZnode ? trace.era : Math.max(0, this.#gaps.eraAt(stat.czxid) - 1);
    // Releases differ in what a counter does at its overflow, and at -1. Known writes may have passed that.
    const last = trace.sightings.at(-1)?.stat;
    const earlier = last?.czxid === stat.czxid ? countsIn(last) : trace.counts;
    if (Object.values(earlier).some((count) => count < 0 || count >= 2 ** 29)) return undefined;
    const counts = countsIn(stat);
    for (const [kind, field] of countNames) {
      const least = isSameZnode ? trace.counts[kind] : -Infinity;
      // The leader deletes children without a request.
      const causes = kind === "delete child" ? "anybody" : this.#gaps.causes(kind, path, from, this.#era);
      const most = trace.counts[kind] + countCauses(causes);
      const value = counts[kind];
      if (least <= value && value <= most) continue;
      const expected =
        value < least
          ? ({ field, value: least, bound: "at least" } as const)
          : ({ field, value: most, bound: "at most" } as const);
      return { path, found: { field, value }, expected, source: { witness: trace.call } };
    }
    return undefined;
  }
}

const countNames = [
  ["setData", "version"],
  ["setACL", "aversion"],
  ["create child", "a count of created children of"],
  ["delete child", "a count of deleted children of"],
] as const satisfies readonly (readonly [CauseKind, string])[];

function noCounts(): Counts {
  return { setData: 0, setACL: 0, "create child": 0, "delete child": 0 };
}

function countsIn(stat: Stat): Counts {
  const creates = createsIn(stat);
  return {
    setData: stat.version,
    setACL: stat.aversion,
    "create child": creates,
    "delete child": creates - stat.numChildren,
  };
}
