import { Random } from "../../../model/index.ts";
import { breaksDisks, chooseFaults, silentMinority } from "../../schedules/choose-faults.ts";
import type { InjectionAction } from "../../schedules/failpoints/injection.ts";
import { dockerFamilies } from "../../schedules/faults/index.ts";
import { workloadNames } from "../../workloads/index.ts";
import { drawDimensions, effectOf } from "./choose.ts";
import { dimensions } from "./index.ts";

/** How a run with `--vary` chooses its faults. That decides its length, its rate and its likely workload. */
export interface FaultStyle {
  /** One line for the reference. */
  readonly summary: string;
  /** Its part of all runs. */
  readonly share: number;
  readonly timeMs: number;
  /** Operations per second; by default, those of any run. */
  readonly rate?: number;
  /** The share of its runs that have the workload `api`, which reaches most of the server's code. */
  readonly apiShare: number;
  /** The workloads of its other runs. */
  readonly workloads: readonly string[];
  /** The dimensions, or the actions of a search, that the first runs of a series have at least. */
  readonly firstRuns?: readonly (readonly string[])[];
  /** A value of `--faults`. */
  drawFaults(random: Random): string;
}

/** These show every loss of a write or of a session. */
const strictWorkloads = ["register", "set", "sessions"];

/** A search kills servers and breaks disks itself, so only other faults stand beside it. */
const besideSearch = ["partition", "pause", "loss"];

export const faultStyles: {
  readonly [name in "quiet" | "failpoints" | "targeted" | "long" | "timed"]: FaultStyle;
} = {
  // Most defects need no fault. These runs are cheap, and no outage hides a defect in them.
  quiet: {
    summary: "no faults",
    share: 0.3,
    timeMs: 8000,
    apiShare: 0.85,
    workloads: workloadNames,
    // Nothing else shows a missing fsync, a missing limit or an overflow, and chance often leaves them out.
    firstRuns: [["disk-events"], ["floods", "last-versions"]],
    drawFaults: () => "none",
  },
  failpoints: {
    summary: "a search for failpoints with some of its actions, at times beside network faults or pauses",
    share: 0.3,
    timeMs: 75_000,
    rate: 400,
    apiShare: 0.85,
    workloads: strictWorkloads,
    // A short series has two searches. They must not both lack races, recoveries or crashes.
    firstRuns: [["delay", "reset"], ["power-cut"]],
    drawFaults: (random) => ["failpoints", ...besideSearch.filter(() => random.chance(0.1))].join(","),
  },
  targeted: {
    summary: "faults at chosen moments of the protocol",
    share: 0.1,
    timeMs: 75_000,
    apiShare: 0.4,
    workloads: strictWorkloads,
    drawFaults: () => "targeted",
  },
  // A stall needs a silent peer, full buffers and time, all at once. Chance seldom brings them together.
  long: {
    summary: "a minority falls silent in every way, each time until the others serve, and is then needed",
    share: 0.15,
    timeMs: 60_000,
    rate: 300,
    apiShare: 0.4,
    workloads: strictWorkloads,
    drawFaults: () => silentMinority,
  },
  timed: {
    summary: "some families of faults, at random times",
    share: 0.15,
    timeMs: 40_000,
    rate: 500,
    apiShare: 0.25,
    workloads: workloadNames,
    drawFaults: drawTimedFaults,
  },
};

/** The share of timed runs that have a family. A run has time for about five faults. */
const familyShare = { usual: 0.22, breaksDisks: 0.08, lostMinority: 0.1 };

const addedByDimensions = effectOf(dimensions, 0).faults;

function drawTimedFaults(random: Random): string {
  // It comes alone, because its hanging connects would excuse the outages after other faults.
  if (random.fork("alone").chance(familyShare.lostMinority)) return "lost-minority";
  const candidates = dockerFamilies.filter(({ name }) => !addedByDimensions.includes(name));
  const drawn = candidates.filter((family) =>
    random.chance(breaksDisks(family) ? familyShare.breaksDisks : familyShare.usual),
  );
  return (drawn.length > 0 ? drawn : [random.pick(candidates)]).map(({ name }) => name).join(",");
}

/** The style that a seed chooses. */
export function drawStyle(seed: number): FaultStyle {
  let left = new Random(seed).fork("style").fraction();
  return Object.values(faultStyles).find(({ share }) => (left -= share) < 0) ?? faultStyles.timed;
}

/** The style that a value of `--faults` belongs to. */
export function styleOf(faults: string): FaultStyle {
  const names = chooseFaults(faults).families.map(({ name }) => name);
  if (names.length === 0) return faultStyles.quiet;
  if (names.includes("failpoints")) return faultStyles.failpoints;
  if (faults === silentMinority) return faultStyles.long;
  return faults === "targeted" ? faultStyles.targeted : faultStyles.timed;
}

/** What a series of runs does not leave to chance. */
export interface Turn {
  readonly style: FaultStyle;
  readonly isApi: boolean;
  /**
   * The dimensions or actions that the run must have. It is then not small. The user's own options may still
   * rule them out.
   */
  readonly needs: readonly string[];
}

/**
 * The turns of a series of runs, without end. After the `firstRuns`, each next style is the furthest behind
 * its share. So even a short series has all styles in their proportions, and so has `api` within each style.
 */
export function* turnsOfRuns(): Generator<Turn, never> {
  const styles = Object.values(faultStyles);
  const counts = new Map(styles.map((style) => [style, 0]));
  for (let runs = 1; ; runs++) {
    const lag = (style: FaultStyle): number => runs * style.share - counts.get(style)!;
    const owed = styles.filter((each) => counts.get(each)! < (each.firstRuns?.length ?? 0));
    const style = (owed.length > 0 ? owed : styles).reduce((one, other) =>
      lag(other) > lag(one) ? other : one,
    );
    const earlier = counts.get(style)!;
    counts.set(style, earlier + 1);
    const apiRunsAmong = (count: number): number => Math.round(count * style.apiShare);
    const isApi = apiRunsAmong(earlier + 1) > apiRunsAmong(earlier);
    yield { style, isApi, needs: style.firstRuns?.[earlier] ?? [] };
  }
}

/** A turn that a seed fits. */
export function turnOf(seed: number): Turn {
  const style = drawStyle(seed);
  return { style, isApi: drawWorkload(seed, style) === "api", needs: [] };
}

export function fitsTurn(seed: number, { style, isApi, needs }: Turn): boolean {
  const own = turnOf(seed);
  if (own.style !== style || own.isApi !== isApi) return false;
  if (needs.length === 0) return true;
  const situation = { workload: drawWorkload(seed, style), faults: drawFaults(seed), hasSchedule: false };
  const chosen = drawDimensions(seed, situation, () => true);
  const names = [...chosen.map(({ name }) => name), ...drawActions(seed)];
  const weakened = chosen.flatMap(({ weakens = [] }) => weakens);
  const hasNeeded = needs.every((name) => names.includes(name) && !weakened.includes(name));
  return hasNeeded && !isSmall(effectOf(chosen, seed).options);
}

/** True if a run has too few servers or clients for most races. */
export function isSmall({
  servers,
  clients,
}: { readonly [name in "servers" | "clients"]?: number | undefined }): boolean {
  return servers === 1 || (clients !== undefined && clients <= 3);
}

/** The value of `--faults` that a seed chooses. */
export function drawFaults(seed: number): string {
  return drawStyle(seed).drawFaults(new Random(seed).fork("faults"));
}

/** The workload that a seed chooses for a run of this style. */
export function drawWorkload(seed: number, { apiShare, workloads }: FaultStyle): string {
  const random = new Random(seed).fork("workload");
  return random.chance(apiShare) ? "api" : random.pick(workloads);
}

/** The share of searches for failpoints that take each action. */
const actionShares: { readonly [action in InjectionAction]: number } = {
  delay: 0.5,
  reset: 0.6,
  kill: 0.45,
  "power-cut": 0.3,
  "io-error": 0.2,
  "short-write": 0.2,
};

/**
 * The actions with which a search for failpoints may inject faults. Each takes time from the others, so a run
 * has only some. With fewer than three servers, they spare the disks, because no quorum would have the data
 * that one disk loses.
 */
export function drawActions(seed: number, servers: number = 3): readonly InjectionAction[] {
  if (servers < 3) return ["delay", "kill"];
  const random = new Random(seed).fork("failpoint actions");
  const actions = Object.keys(actionShares) as InjectionAction[];
  const drawn = actions.filter((action) => random.chance(actionShares[action]));
  return drawn.length > 0 ? drawn : ["delay"];
}
