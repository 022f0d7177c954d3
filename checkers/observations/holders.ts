import {
  childPath,
  isSequential,
  nodeName,
  noOwner,
  parentPath,
} from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import { inOrderOfEvents } from "../zookeeper/history/moments.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, counted, rowsMax, seconds } from "./observation.ts";

/** A time in which one session held a lock or a leadership, between two events. */
interface Turn {
  readonly lock: string;
  readonly znode: string;
  readonly session: string;
  readonly from: number;
  until?: number;
  /** True if its znode vanished without a request. */
  isLost?: boolean;
}

/** A single ephemeral znode with such a name is a lock even if nobody competes for it. */
const lockNames = /leader|controller|master|primary|lock|owner|active/i;
/** A lock guards a znode if its holders make this share of at least this many writes. */
const guarding = { share: 0.9, writes: 10 };

/**
 * Who held each lock or leadership, and who wrote without holding it. A lock is a parent of ephemeral sequential znodes, of which the
 * oldest holds it, or one ephemeral znode for which sessions compete.
 */
export function observeHolders(history: ZookeeperHistory): readonly Observation[] {
  const locks = new Locks();
  /** By path: its writes, each with the locks that its session held. */
  const writes = new Map<string, { readonly step: Step; readonly held: readonly string[] }[]>();
  for (const moment of inOrderOfEvents(history)) {
    if ("watch" in moment && moment.watch.type === "NodeDeleted")
      locks.gone(moment.watch.path, moment.index, true);
    if (!("answered" in moment)) continue;
    const step = moment.answered;
    if (step.op === "setData" && step.outcome === "ok" && locks.turns.length > 0) {
      if (!writes.has(step.path)) writes.set(step.path, []);
      writes.get(step.path)!.push({ step, held: locks.heldBy(step.session) });
    }
    locks.see(step);
  }
  const time = (index: number): number => seconds(history.events.timeAt(index));
  const turns = locks.turns.filter(
    ({ lock, znode }) => lock !== znode || locks.contested.has(lock) || lockNames.test(nodeName(lock)),
  );
  const byLock = [...groupBy(turns, ({ lock }) => lock)].sort(([, a], [, b]) => b.length - a.length);
  const summaries = byLock
    .slice(0, 3)
    .map(
      ([lock, own]) =>
        `${lock} had ${counted(own.length, "turn")} of ${counted(new Set(own.map(({ session }) => session)).size, "session")}`,
    );
  const unguarded = [...writes].flatMap(([path, own]) => {
    const [lock, held = []] =
      [
        ...groupBy(
          own.flatMap((each) => each.held),
          String,
        ),
      ].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
    // Those who always hold a lock, such as the only leader, say nothing about what it guards.
    const isGuarded =
      lock !== undefined && own.length >= guarding.writes && held.length >= guarding.share * own.length;
    return own
      .filter((each) => isGuarded && !each.held.includes(lock))
      .map(({ step }) => {
        const lost = turns.findLast(
          (turn) => turn.lock === lock && turn.isLost === true && (turn.until ?? Infinity) < step.completedAt,
        );
        return [
          time(step.completedAt),
          path,
          step.session,
          lock!,
          lost === undefined ? "" : `${lost.session} at ${time(lost.until!)} s`,
        ];
      });
  });
  return [
    {
      name: "holders",
      summary: `${summaries.join("; ")}${byLock.length > 3 ? `; and ${counted(byLock.length - 3, "more lock")}` : ""}.`,
      columns: ["lock or leadership", "session", "from (s)", "until (s)", "how it ended"],
      rows: byLock
        .flatMap(([, own]) => own.slice(0, Math.ceil(rowsMax / byLock.length)))
        .slice(0, rowsMax)
        .map(({ lock, session, from, until, isLost }) => [
          lock,
          session,
          time(from),
          until === undefined ? "" : time(until),
          until === undefined ? "" : isLost === true ? "its znode vanished" : "released",
        ]),
    },
    {
      name: "unguarded-writes",
      summary: `${counted(unguarded.length, "write")} came from a session without the lock that guards nearly all other writes of that znode.`,
      columns: ["time (s)", "znode", "session", "lock", "last holder that lost it"],
      rows: unguarded.slice(0, rowsMax),
    },
  ];
}

/** Follows the ephemeral znodes that a history shows. */
class Locks {
  readonly turns: Turn[] = [];
  /** The znodes that a session has tried to create while another had them. */
  readonly contested = new Set<string>();
  /** By lock: its znodes with their sessions. */
  readonly #members = new Map<string, Map<string, string>>();
  readonly #current = new Map<string, Turn>();
  /** By znode: its last turn. */
  readonly #last = new Map<string, Turn>();

  heldBy(session: string): readonly string[] {
    return [...this.#current.values()].filter((turn) => turn.session === session).map(({ lock }) => lock);
  }

  see(step: Step): void {
    const { op, path, session, completedAt: index, error, children, stat } = step;
    if (error === "NoNode" && step.readsTree) this.gone(path, index, true);
    if (step.isWrite && op !== "multi" && op !== "create" && op !== "delete" && op !== "closeSession") return;
    const parts =
      op === "multi" ? step.operations : op === "create" || op === "delete" ? [step.writeRequest] : [];
    for (const [i, part] of parts.entries()) {
      if (part.op === "delete" && error === undefined) this.gone(part.path, index, false);
      if (part.op !== "create" || !part.mode.startsWith("ephemeral")) continue;
      const result = step.results?.[i];
      if (error === "NodeExists") this.contested.add(part.path);
      if (error === undefined)
        this.#created(
          result?.op === "create" ? result.path : step.created,
          isSequential(part.mode),
          session,
          index,
        );
    }
    if (op === "closeSession")
      for (const members of this.#members.values())
        for (const [znode, owner] of members) if (owner === session) this.gone(znode, index, false);
    // It is older than the history.
    if (
      step.readsTree &&
      stat !== undefined &&
      stat.ephemeralOwner !== noOwner &&
      lockNames.test(nodeName(path)) &&
      !/\d{10}$/.test(path) &&
      !this.#last.has(path)
    )
      this.#created(path, false, stat.ephemeralOwner, index);
    const members = children === undefined ? undefined : this.#members.get(path);
    if (members === undefined || members.has(path)) return;
    const listed = new Set(children!.map((name) => childPath(path, name)));
    const newest = Math.max(...[...listed].map(numberOf));
    // A server that lags behind does not list the newest ones yet.
    for (const znode of members.keys())
      if (!listed.has(znode) && numberOf(znode) < newest) this.gone(znode, index, true);
  }

  gone(znode: string, index: number, isLost: boolean): void {
    // An event may come before the answer to the deletion.
    const last = this.#last.get(znode);
    if (last !== undefined && !isLost) last.isLost = false;
    const lock = this.#members.get(znode)?.has(znode) === true ? znode : parentPath(znode);
    if (this.#members.get(lock)?.delete(znode) === true) this.#pass(lock, index, isLost);
  }

  #created(znode: string, isQueued: boolean, session: string, index: number): void {
    const lock = isQueued ? parentPath(znode) : znode;
    if (!isQueued) this.gone(znode, index, true);
    this.#members.set(lock, (this.#members.get(lock) ?? new Map<string, string>()).set(znode, session));
    this.#pass(lock, index, false);
  }

  #pass(lock: string, index: number, isLost: boolean): void {
    const members = this.#members.get(lock)!;
    const old = this.#current.get(lock);
    if (old !== undefined && members.has(old.znode)) return;
    if (old !== undefined) Object.assign(old, { until: index, isLost });
    const [first] = [...members].sort(([a], [b]) => numberOf(a) - numberOf(b));
    if (first === undefined) return void this.#current.delete(lock);
    const turn = { lock, znode: first[0], session: first[1], from: index };
    this.turns.push(turn);
    this.#current.set(lock, turn);
    this.#last.set(turn.znode, turn);
  }
}

const numberOf = (znode: string): number => Number(znode.slice(-10)) || 0;
