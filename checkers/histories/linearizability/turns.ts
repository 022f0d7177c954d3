import { sumBy } from "../../support/collections.ts";
import { type Trouble, Watchdog, type WatchdogLimits } from "../../support/watchdog.ts";
import type { ObjectFinding } from "./object-check.ts";
import type { KeyedObject } from "./objects.ts";

/** What the objects of a history may spend together. */
export interface CheckLimits extends Omit<WatchdogLimits, "operations"> {
  /** Check every object, even after a violation. */
  readonly allKeys: boolean;
}

/** An object's first turn, in ms. It doubles in each round, so that a hard object does not block the others. */
const firstTurnMs = 100;

/**
 * Checks the objects in rounds of growing turns, and returns the latest finding of each. Without `allKeys`, the
 * first violation ends the check. An object that has had no turn by then has no finding.
 */
export function decideAll<State>(
  objects: readonly KeyedObject<State>[],
  limits: CheckLimits,
  roundsMax: number = Infinity,
): (ObjectFinding | undefined)[] {
  const turns = new Turns(objects, limits);
  const { findings } = turns;
  let pending = [...objects.keys()];
  for (let round = 0; pending.length > 0 && round < roundsMax; round++) {
    turns.playRound(pending, firstTurnMs * 2 ** round);
    // An object that lacked memory gets a larger share once others are decided. If all lacked memory, their
    // shares stay the same, and another round cannot help.
    const isStuck = pending.every((index) => ranOutOf(findings[index]) === "memory");
    if (turns.isViolated || isStuck || performance.now() >= limits.deadline) break;
    pending = pending.filter((index) => findings[index]?.verdict === "unknown");
  }
  return findings;
}

/** Cuts long turns into the slices of a `Watchdog`, and lets short ones share a slice. */
class Turns<State> {
  readonly findings: (ObjectFinding | undefined)[];
  /** True if a violation has ended the check. */
  isViolated = false;
  readonly #objects: readonly KeyedObject<State>[];
  readonly #limits: CheckLimits;
  readonly #watchdog: Watchdog;
  /** The object that ran last. */
  #current = 0;

  constructor(objects: readonly KeyedObject<State>[], limits: CheckLimits) {
    this.#objects = objects;
    this.#limits = limits;
    this.findings = objects.map(() => undefined);
    // Small objects are decided even without time, but many of them must not add up.
    const deadline = Math.max(limits.deadline, performance.now() + firstTurnMs);
    const operations = sumBy(objects, ({ invocations }) => invocations.length);
    this.#watchdog = new Watchdog({ ...limits, deadline, operations });
  }

  playRound(pending: readonly number[], turnMs: number): void {
    const finalDeadline = this.#watchdog.deadline;
    // An undecided search keeps its memory between its turns, so all pending objects share the limit.
    const bytesMax = this.#limits.bytesMax / pending.length;
    let next = 0;
    let turnEnd: number | undefined;
    const hasWork = (): boolean => next < pending.length && !this.isViolated;

    const playSlice = (sliceEnd: number): void => {
      do {
        const index = (this.#current = pending[next]!);
        turnEnd ??= performance.now() + turnMs;
        const turn = { deadline: Math.min(turnEnd, sliceEnd), finalDeadline, bytesMax };
        const finding = (this.findings[index] = this.#objects[index]!.run(turn));
        this.isViolated = finding.verdict === "violated" && !this.#limits.allKeys;
        if (ranOutOf(finding) === "time" && performance.now() < turnEnd) return;
        [next, turnEnd] = [next + 1, undefined];
      } while (hasWork() && performance.now() < sliceEnd);
    };

    while (hasWork() && performance.now() < finalDeadline) {
      const trouble = this.#watchdog.run(playSlice);
      if (trouble !== undefined) this.#recoverFrom(trouble);
    }
    if (!this.isViolated) for (const index of pending) this.findings[index] ??= notBegun;
  }

  #recoverFrom(trouble: Trouble): void {
    const finding = this.findings[this.#current] ?? notBegun;
    if (finding.verdict !== "unknown") return;
    const lastFinding = trouble === "memory" ? { ...finding, ranOut: trouble } : undefined;
    this.findings[this.#current] = lastFinding ?? finding;
    this.#objects[this.#current]!.abandon(lastFinding);
  }
}

const notBegun: ObjectFinding = {
  verdict: "unknown",
  ranOut: "time",
  passed: 0,
  configurations: 0,
  algorithm: { name: "none", source: "" },
};

function ranOutOf(finding: ObjectFinding | undefined): "time" | "memory" | undefined {
  return finding?.verdict === "unknown" ? finding.ranOut : undefined;
}
