import { minBy } from "../../support/collections.ts";
import type { LoggedState } from "./incarnations.ts";
import type { ParsedEntry, Warning } from "./lines/index.ts";

/** The warnings and errors of one log that have the same template and root exception. */
export interface WarningGroup extends Omit<Warning, "quote"> {
  /** The latest of them. An earlier one may name another peer or file, whose problem is over. */
  quote: string;
  readonly firstMs: number | undefined;
  lastMs: number | undefined;
  count: number;
  /** How often the server stopped serving just after it. */
  outages: number;
  /** True if the server has not served since, except for a moment. */
  isUnresolved: boolean;
  isSinceStart: boolean;
  /** True if the server exited with it. */
  isFatal: boolean;
}

const groupsMax = 200;
/** A warning counts for an outage that follows within this time, which is the usual syncLimit. */
const justBeforeMs = 10_000;

/**
 * Groups all warnings, errors and exceptions of a log, and relates them to the times at which the server
 * served.
 */
export class WarningGroups {
  readonly #groups = new Map<string, WarningGroup>();
  #state: LoggedState = "unknown";

  get all(): readonly WarningGroup[] {
    return [...this.#groups.values()];
  }

  /** `state` is that of the server after the entry. */
  read(entry: ParsedEntry, state: LoggedState): void {
    const hasJustFailed = state === "has failed" && this.#state !== "has failed";
    for (const warning of entry.warnings) {
      const group = this.#findOrAddGroup(warning, entry.timeMs);
      group.count++;
      group.lastMs = entry.timeMs;
      group.isUnresolved = state !== "serves";
      group.isSinceStart = true;
      group.isFatal ||= hasJustFailed;
    }
    // The state changes last, so that the entry which reports an outage also counts as a reason for it.
    if (state !== this.#state) this.#enterState(state, entry.timeMs);
  }

  #enterState(state: LoggedState, timeMs: number | undefined): void {
    if (state === "starts") {
      for (const group of this.#groups.values()) group.isSinceStart = false;
    } else if (state === "serves") {
      for (const group of this.#groups.values()) group.isUnresolved = false;
    } else if (this.#state === "serves" && timeMs !== undefined) {
      this.#recordOutage(timeMs);
    }
    this.#state = state;
  }

  /** The server has stopped serving. Whatever it logged just before may be the reason. */
  #recordOutage(timeMs: number): void {
    for (const group of this.#groups.values()) {
      if (timeMs - (group.lastMs ?? 0) > justBeforeMs) continue;
      // One warning may precede several quick outages, but a group never has more outages than warnings.
      group.outages = Math.min(group.outages + 1, group.count);
      group.isUnresolved = true;
    }
  }

  #findOrAddGroup(warning: Warning, timeMs: number | undefined): WarningGroup {
    const { template, quote } = warning;
    const knownGroup = this.#groups.get(template);
    if (knownGroup !== undefined) return Object.assign(knownGroup, { quote });

    // The new group always gets a place, because the error that ended the server comes last in its log.
    if (this.#groups.size >= groupsMax) this.#evictGroup();
    const group = {
      ...warning,
      firstMs: timeMs,
      lastMs: timeMs,
      count: 0,
      outages: 0,
      isUnresolved: false,
      isSinceStart: true,
      isFatal: false,
    };
    this.#groups.set(template, group);
    return group;
  }

  /**
   * Drops the rarest group. An unusual one may explain an outage, so it is dropped only if there is no
   * other.
   */
  #evictGroup(): void {
    const harmlessGroups = this.all.filter((group) => !isUnusual(group));
    const candidates = harmlessGroups.length > 0 ? harmlessGroups : this.all;
    const rarest = minBy(candidates, ({ count }) => count)!;
    this.#groups.delete(rarest.template);
  }
}

/** True if no restart explains it, and no other check reports it. */
export function isUnusual({ kind, isChecked }: WarningGroup): boolean {
  return (kind === "unusual" || kind === "timeout") && !isChecked;
}
