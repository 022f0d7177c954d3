import { noOwner, ownerKind } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { firstAtLeast, searchIndex } from "../../../../model/ascending.ts";
import { appendTo } from "../../../support/collections.ts";
import { isSessionId } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type UnansweredPart, type CauseKind, type UnansweredWrite, UnansweredWrites } from "./unanswered.ts";

/** The zxids above `after` and up to `upTo`. */
export interface ZxidSpan {
  readonly after: Zxid;
  readonly upTo: Zxid;
}

/** Unknown transactions between two known ones, or between two responses. */
export interface Gap extends ZxidSpan {
  readonly is: "gap";
  /** If set, the gap is the known end of this session, which may have owned znodes that nobody has seen. */
  readonly session?: string;
}

/** The number of gaps that lie before some point of the scan. */
export type Era = number;

/** The writes that may have made a change; "anybody" if the history may lack their requests. */
export type Causes = readonly UnansweredPart[] | "anybody";

const none: readonly UnansweredPart[] = [];

export function countCauses(causes: Causes): number {
  return causes === "anybody" ? Infinity : causes.length;
}

/** Says what the gaps between two eras can have done. */
export class Gaps {
  readonly all: readonly Gap[];
  /** The unanswered multis, by the era before the first gap in which they may have happened. */
  readonly multis: Map<Era, UnansweredWrite[]> = new Map();
  /** By era: the number of gaps before it that are not the end of a known session. */
  readonly #unknownBefore: number[] = [0];
  readonly #anonymousUntil: Era[] = [0];
  /** From this era on, the history has the request of every write. */
  readonly #wholeFrom: Era;
  readonly #unanswered: UnansweredWrites;
  readonly #eras = new Map<UnansweredWrite, { readonly from: Era; readonly to: Era }>();
  readonly #lastAlive: ZookeeperHistory["lastAlive"];
  /** By session: the gaps that are its end. */
  readonly #ends = new Map<string, Era[]>();
  readonly #firstEnds = new Map<string, Era>();

  /** The history has the requests of all writes from the zxid `floor` on. */
  constructor(
    gaps: readonly Gap[],
    unanswered: readonly UnansweredWrite[],
    { floor, lastAlive }: Pick<ZookeeperHistory, "floor" | "lastAlive">,
  ) {
    this.all = gaps;
    this.#lastAlive = lastAlive;
    this.#wholeFrom = this.eraAt(floor - 1);
    gaps.forEach(({ session }, era) => {
      this.#unknownBefore.push(this.#unknownBefore[era]! + (session === undefined ? 1 : 0));
      this.#anonymousUntil.push(isSessionId(session ?? "") ? this.#anonymousUntil[era]! : era + 1);
      if (session !== undefined) appendTo(this.#ends, session, era);
    });
    for (const write of unanswered) {
      const from = this.#firstAbove(write.after);
      const to = this.eraAt(write.upTo);
      if (!this.#hasUnknown(from, to)) continue;
      this.#eras.set(write, { from, to });
      if (write.call.op === "multi") appendTo(this.multis, from, write);
    }
    this.#unanswered = new UnansweredWrites([...this.#eras.keys()]);
  }

  /** The era that follows the transaction with this zxid. */
  eraAt(zxid: Zxid): Era {
    return searchIndex(this.all, ({ after }) => after >= zxid);
  }

  /** The gap that holds this zxid, if any. */
  around(zxid: Zxid): Gap | undefined {
    const gap = this.all[this.eraAt(zxid) - 1];
    return gap !== undefined && zxid <= gap.upTo ? gap : undefined;
  }

  /** The zxids that the gaps span. There must be one. */
  range(from: Era, to: Era): ZxidSpan {
    return { after: this.all[from]!.after, upTo: this.all[to - 1]!.upTo };
  }

  /** See `UnansweredWrites.find`. */
  causes(kind: CauseKind, path: string, from: Era, to: Era, mayBeSequential?: boolean): Causes {
    if (!this.#hasUnknown(from, to)) return none;
    if (this.#hasUnknown(from, Math.min(to, this.#wholeFrom))) return "anybody";
    const causes = this.#unanswered.find(kind, path, mayBeSequential);
    if (causes.length === 0) return none;
    const { after, upTo } = this.range(from, to);
    return causes.filter(({ write }) => {
      if (write.upTo <= after || write.after >= upTo) return false;
      const eras = this.#eras.get(write)!;
      return this.#hasUnknown(Math.max(from, eras.from), Math.min(to, eras.to));
    });
  }

  /** True if an unanswered write that can have taken effect creates or deletes exactly this path. */
  mayChangeLife(path: string): boolean {
    return (
      this.#unanswered.find("create", path, false).length + this.#unanswered.find("delete", path).length > 0
    );
  }

  /** A write takes effect only once, so one that has done so by this era is no cause of later changes. */
  useUp(write: UnansweredWrite, era: Era): void {
    const { from, to } = this.#eras.get(write)!;
    this.#eras.set(write, { from, to: Math.min(to, era) });
  }

  /** True if the leader may have deleted a znode with one of these ephemeralOwners; undefined is any. */
  mayExpire(owners: readonly string[] | undefined, from: Era, to: Era): boolean {
    if (from >= to) return false;
    return owners === undefined || owners.some((owner) => owner !== noOwner && this.#mayEnd(owner, from, to));
  }

  /** The first gap after an owner's last sign of life. */
  firstEnd(owner: string): Era {
    return this.#firstEnds.getOrInsertComputed(owner, () =>
      this.#firstAbove(this.#lastAlive.get(owner)?.zxid ?? 0),
    );
  }

  /** The last era up to this one that follows a gap which is not the end of a session with a known id. */
  anonymousUntil(era: Era): Era {
    return this.#anonymousUntil[era]!;
  }

  #mayEnd(owner: string, from: Era, to: Era): boolean {
    const start = Math.max(from, this.firstEnd(owner));
    if (start >= to) return false;
    if (!isSessionId(owner) || this.#hasUnknown(start, to)) return true;
    if (ownerKind(owner) !== "session") return false;
    const ends = this.#ends.get(owner) ?? [];
    return this.anonymousUntil(to) > start || (ends[firstAtLeast(ends, start)] ?? to) < to;
  }

  #firstAbove(zxid: Zxid): Era {
    return searchIndex(this.all, ({ upTo }) => upTo > zxid);
  }

  #hasUnknown(from: Era, to: Era): boolean {
    return from < to && this.#unknownBefore[to]! > this.#unknownBefore[from]!;
  }
}
