import { childPath, noOwner, parentPath, sequenceNumber } from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";
import { minBy } from "../collections.ts";
import { EventReference } from "../recorded-events.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { hasZxid } from "../zxids.ts";

/** An application's election or lock, as its user names it, and what is known about the recording. */
export interface ElectionOptions {
  /** One ephemeral znode, or the parent of ephemeral sequential znodes, of which the lowest owns it. */
  readonly election: string;
  /** Only the owner may write these znodes and those below them. */
  readonly guards?: readonly string[] | undefined;
  /** True if no request of the application is missing. */
  readonly hasAllRequests?: boolean;
  /** How far the history's clocks differ at most: 0 for one clock, undefined if unknown. */
  readonly clockErrorMs?: number | undefined;
}

/** A response or notification that shows a znode, with the zxid at which it does. */
type Sighting = Pick<Step, "zxid" | "reply">;

/** One life of an ephemeral znode in an election. */
export interface SeenCandidacy {
  readonly znode: string;
  /** Its place in the queue: its sequence number, or 0 if the election is a single znode. */
  readonly number: number;
  /** Undefined if only lists show it. */
  readonly czxid: Zxid | undefined;
  /** The known names of its session: its id, or a connection whose handshake is not in the history. */
  readonly sessions: Set<string>;
  /** The first operation that shows it. */
  readonly firstSighting: Step;
  /** The newest proof that it exists. */
  last: Sighting;
  /** True from the zxid at which all candidates before it are known. */
  isPlaced: boolean;
  /** The responses that told its session that it is the owner. */
  readonly grants: Step[];
}

/**
 * A successful write of a guarded znode, with the lowest candidates that were not known to be gone at its
 * zxid.
 */
export interface GuardedWrite {
  readonly step: Step;
  readonly path: string;
  /** True if it only creates a znode that `guards` names. */
  readonly isSetup: boolean;
  /** The lowest candidate of all, which is the presumed owner. */
  readonly lowest: SeenCandidacy | undefined;
  /** True if no unknown candidate can be before `lowest`. */
  readonly isPlaced: boolean;
  /** The lowest candidate of the writer's session. */
  readonly writerCandidacy: SeenCandidacy | undefined;
}

/** A request that deleted a candidate with no known one before it. */
export interface OwnerDeletion {
  readonly step: Step;
  readonly znode: string;
  /** Undefined if nothing else shows the znode. */
  readonly candidacy: SeenCandidacy | undefined;
}

/**
 * The order of the effects at one zxid. A multi may take the lock and write, or write and release it. In both
 * cases the writer must count as the owner. Reads come last, because they show the result of that zxid.
 */
const phases = { create: 0, write: 1, delete: 2, read: 3 } as const;

/**
 * Follows the znodes of an election in the order of the zxids, so clocks do not matter.
 *
 * A response can reveal something that happened earlier, such as the creation of a znode. So the constructor
 * works in two passes: the `plan` methods schedule each effect at its zxid, and then the effects are applied
 * in order. O(n log n + n · waiters).
 *
 * For example, a getData at zxid 9 shows /lock with czxid 4 and the owner A. That schedules A's candidacy at
 * zxid 4. So a guarded write at zxid 6 finds A as the owner, even if the history lacks the create.
 */
export class Ownership {
  readonly candidacies: SeenCandidacy[] = [];
  readonly writes: GuardedWrite[] = [];
  readonly deletions: OwnerDeletion[] = [];
  readonly #election: string;
  readonly #guards: readonly string[];
  /** The candidates that are not known to be gone at the current zxid, by path. */
  readonly #liveCandidacies = new Map<string, SeenCandidacy>();
  readonly #agenda: { zxid: Zxid; phase: number; apply: () => void }[] = [];

  constructor({ answered, watches, events }: ZookeeperHistory, { election, guards = [] }: ElectionOptions) {
    this.#election = election;
    this.#guards = guards;
    for (const step of answered) {
      if (step.outcome === "ok" && step.hasOwnZxid) {
        this.#planCandidateChanges(step);
        this.#planGuardedWrites(step);
      }
      if (hasZxid(step)) this.#planRead(step);
    }
    for (const { type, path, zxid, index } of watches.filter(hasZxid)) {
      if (type !== "NodeDeleted") continue;
      const notification = { zxid, reply: new EventReference(events, index) };
      this.#schedule(zxid, "delete", () => this.#delete(path, notification));
    }

    this.#agenda.sort((a, b) => a.zxid - b.zxid || a.phase - b.phase);
    for (const { apply } of this.#agenda) apply();
  }

  #schedule(zxid: Zxid, phase: keyof typeof phases, apply: () => void): void {
    this.#agenda.push({ zxid, phase: phases[phase], apply });
  }

  /** A znode's place in the queue; undefined if it is not a candidate. */
  #queuePosition(znode: string): number | undefined {
    if (znode === this.#election) return 0;
    return parentPath(znode) === this.#election ? sequenceNumber(znode) : undefined;
  }

  #planCandidateChanges(step: Step): void {
    const { zxid, session } = step;
    const createsAndDeletes = writesOf(step).filter(({ op }) => op !== "setData");
    // A multi may create and delete the same path. Only its last operation on the path has a lasting effect.
    const lastByPath = new Map(createsAndDeletes.map((write) => [write.path, write]));
    for (const { op, path, mode } of lastByPath.values()) {
      if (op === "delete") this.#schedule(zxid, "delete", () => this.#deleteBy(step, path));
      else if (mode.startsWith("ephemeral")) this.#planSighting(path, zxid, session, step);
    }
    if (step.op === "closeSession") this.#schedule(zxid, "delete", () => this.#endSession(session));
  }

  #endSession(session: string): void {
    for (const { znode } of this.#candidaciesOf(session)) this.#liveCandidacies.delete(znode);
  }

  #planGuardedWrites(step: Step): void {
    const { zxid, session } = step;
    for (const { op, path } of writesOf(step)) {
      const isGuarded = this.#guards.some((root) => isWithin(path, root));
      // The election may lie below a guarded znode. Everybody may still create and delete candidates.
      if (!isGuarded || this.#queuePosition(path) !== undefined) continue;
      this.#schedule(zxid, "write", () => {
        const lowest = lowestOf(this.#liveCandidacies.values());
        const writerCandidacy = lowestOf(this.#candidaciesOf(session));
        const isSetup = op === "create" && this.#guards.includes(path);
        this.writes.push({
          step,
          path,
          isSetup,
          lowest,
          isPlaced: lowest?.isPlaced === true,
          writerCandidacy,
        });
      });
    }
  }

  #planRead(step: Step): void {
    const { zxid, path, stat, children } = step;
    if (stat !== undefined && stat.ephemeralOwner !== noOwner)
      this.#planSighting(step.createdPath || path, stat.czxid, stat.ephemeralOwner, step);
    if (step.error === "NoNode") this.#schedule(zxid, "read", () => this.#liveCandidacies.delete(path));
    if (children !== undefined && path === this.#election)
      this.#schedule(zxid, "read", () => this.#applyList(step, children));
  }

  /** The znode has existed from `czxid` up to this response. */
  #planSighting(znode: string, czxid: Zxid, session: string, step: Step): void {
    if (this.#queuePosition(znode) === undefined) return;
    this.#schedule(czxid, "create", () => {
      // The same path with another czxid is another life of the znode, which replaces the earlier one.
      const knownCandidacy = this.#liveCandidacies.get(znode);
      const candidacy =
        knownCandidacy?.czxid === czxid ? knownCandidacy : this.#addCandidacy(znode, step, czxid);
      candidacy.sessions.add(session);
      markSeen(candidacy, step);
      // If the election is a single znode, a session that sees its own znode knows that it is the owner.
      if (znode === this.#election && candidacy.sessions.has(step.session)) candidacy.grants.push(step);
    });
  }

  #addCandidacy(znode: string, firstSighting: Step, czxid?: Zxid): SeenCandidacy {
    const number = this.#queuePosition(znode)!;
    const sessions = new Set<string>();
    const candidacy = {
      znode,
      number,
      czxid,
      sessions,
      firstSighting,
      last: firstSighting,
      // No candidate can be before the number 0.
      isPlaced: number === 0,
      grants: [],
    };
    this.candidacies.push(candidacy);
    this.#liveCandidacies.set(znode, candidacy);
    return candidacy;
  }

  #deleteBy(step: Step, znode: string): void {
    const number = this.#queuePosition(znode);
    if (number === undefined) return;
    const lowest = lowestOf(this.#liveCandidacies.values());
    // The deleted znode may be one that we never saw, so its number can be below that of `lowest`.
    const isOwner = lowest === undefined || number <= lowest.number;
    if (isOwner) this.deletions.push({ step, znode, candidacy: this.#liveCandidacies.get(znode) });
    this.#delete(znode, step);
  }

  #delete(znode: string, deletion: Sighting): void {
    const candidacy = this.#liveCandidacies.get(znode);
    if (candidacy === undefined) return;
    // A multi has deleted the znode and created it again. Creates are applied first, so this is the new one.
    if (candidacy.czxid === deletion.zxid) return;
    // A sequential name is used once, so its deletion proves that this candidacy lasted until now. A fixed
    // name may have had other owners in between.
    if (znode !== this.#election) markSeen(candidacy, deletion);
    this.#liveCandidacies.delete(znode);
  }

  /** A list of the election's children shows exactly which candidates exist, and who is the owner. */
  #applyList(step: Step, children: readonly string[]): void {
    // An ephemeral znode has no children, so its empty list says nothing about the election.
    if (this.#liveCandidacies.has(this.#election)) return;
    const listed = new Set(children.map((name) => childPath(this.#election, name)));
    for (const znode of this.#liveCandidacies.keys())
      if (!listed.has(znode)) this.#liveCandidacies.delete(znode);
    for (const znode of listed) {
      if (this.#queuePosition(znode) === undefined) continue;
      const candidacy = this.#liveCandidacies.get(znode) ?? this.#addCandidacy(znode, step);
      candidacy.isPlaced = true;
      markSeen(candidacy, step);
    }
    const lowest = lowestOf(this.#liveCandidacies.values());
    if (lowest?.sessions.has(step.session) === true) lowest.grants.push(step);
  }

  #candidaciesOf(session: string): readonly SeenCandidacy[] {
    return [...this.#liveCandidacies.values()].filter(({ sessions }) => sessions.has(session));
  }
}

/** True for the root itself, and for the znodes below it. */
export function isWithin(path: string, root: string): boolean {
  return path === root || path.startsWith(childPath(root, ""));
}

function markSeen(candidacy: SeenCandidacy, sighting: Sighting): void {
  if (sighting.zxid > candidacy.last.zxid) candidacy.last = sighting;
}

function lowestOf(candidacies: Iterable<SeenCandidacy>): SeenCandidacy | undefined {
  return minBy(candidacies, ({ number }) => number);
}
