import {
  type Impact,
  type ServerDefect,
  compareReleases,
  hasDefect,
  impacts,
  serverDefects,
} from "../../model/index.ts";
import { reproductions } from "./reproductions.ts";
import { talliesOf } from "./track-record.ts";

/** One defect, and how much is known about it. It claims only what the track record supports. */
export interface DefectRow extends Pick<
  ServerDefect,
  "summary" | "needs" | "fixedIn" | "isByDesign" | "harmless"
> {
  /** "ZOOKEEPER-4925" */
  readonly issue: string;
  /** What the measured runs lost. For an unconfirmed defect, what it would lose. */
  readonly impact: Impact;
  /** A worse loss, which no measured run has shown. */
  readonly suspectedImpact?: Impact;
  /** True if a command has shown it on unmodified servers; false for an unconfirmed defect. */
  readonly isConfirmed: boolean;
  /** The name for `zabcheck reproduce`, and the sum of its series on one release. */
  readonly confirmed?: {
    readonly name: string;
    readonly on: string;
    readonly shown: number;
    readonly runs: number;
  };
  /** What an unconfirmed defect rests on. */
  readonly suspectedFrom?: "its fix" | "a test" | "a single run" | "the model" | "its issue";
}

/** The row of a defect, with the measurement that says most about `release`. */
export function rowOf(defect: ServerDefect, release?: string): DefectRow {
  const { id, summary, impact, needs, fixedIn, isByDesign, harmless } = defect;
  const facts = {
    issue: id,
    summary,
    impact,
    needs,
    fixedIn,
    ...(isByDesign === undefined ? {} : { isByDesign }),
    ...(harmless === undefined ? {} : { harmless }),
  };
  const best = bestMeasurement(defect, release);
  if (best === undefined) return { ...facts, isConfirmed: false, suspectedFrom: sourceOfSuspicion(defect) };

  // The row claims only the impact that runs have shown. If the record names another, that stays a suspicion.
  const { measuredImpact, ...confirmed } = best;
  return {
    ...facts,
    impact: measuredImpact,
    ...(measuredImpact === impact ? {} : { suspectedImpact: impact }),
    isConfirmed: true,
    confirmed,
  };
}

/** Runs that have shown a defect, and their impact. */
type Measurement = NonNullable<DefectRow["confirmed"]> & { readonly measuredImpact: Impact };

/** Prefers the worst impact, then a measurement on this release, and then the newest release. */
function bestMeasurement(defect: ServerDefect, release: string | undefined): Measurement | undefined {
  const measurements: Measurement[] = [];
  for (const namedReproduction of reproductions.filter((reproduction) => reproduction.defect === defect)) {
    const measuredImpact = namedReproduction.reproduction.impact ?? defect.impact;
    // On an unaffected release or in a control run, `shown` counts any violation. That confirms nothing.
    for (const { on, isControl, shown, runs } of talliesOf(namedReproduction))
      if (!isControl && shown > 0 && hasDefect(on, defect))
        measurements.push({ name: namedReproduction.name, on, shown, runs, measuredImpact });
  }
  const [best] = measurements.toSorted(
    (one, other) =>
      impacts.indexOf(one.measuredImpact) - impacts.indexOf(other.measuredImpact) ||
      Number(other.on === release) - Number(one.on === release) ||
      compareReleases(other.on, one.on),
  );
  return best;
}

function sourceOfSuspicion({
  id,
  fixedIn,
  seenOn,
  explorations,
  experiment,
}: ServerDefect): NonNullable<DefectRow["suspectedFrom"]> {
  if (experiment !== undefined) return "a test";
  if (fixedIn.length > 0) return "its fix";
  if (seenOn !== undefined) return "a single run";
  return explorations === undefined && id.startsWith("ZOOKEEPER-") ? "its issue" : "the model";
}

/** The list to which a row belongs. Only "defect" is counted. */
export type DefectCategory = "defect" | "harmless" | "unconfirmed";

/** The rows of one list. */
export function rowsOf(category: DefectCategory, rows: readonly DefectRow[]): readonly DefectRow[] {
  return rows.filter((row) => categoryOf(row) === category);
}

function categoryOf({ isConfirmed, harmless }: DefectRow): DefectCategory {
  if (!isConfirmed) return "unconfirmed";
  return harmless === undefined ? "defect" : "harmless";
}

/** Measured rows before unconfirmed defects; then the worst loss first. */
export function worstFirst(rows: readonly DefectRow[]): readonly DefectRow[] {
  return rows.toSorted(
    (one, other) =>
      Number(other.isConfirmed) - Number(one.isConfirmed) ||
      impacts.indexOf(one.impact) - impacts.indexOf(other.impact),
  );
}

/** The defects of a release, the worst first. */
export function defectsOf(release: string): readonly DefectRow[] {
  return worstFirst(
    serverDefects.filter((defect) => hasDefect(release, defect)).map((defect) => rowOf(defect, release)),
  );
}

/** What changes between two releases. */
export interface Upgrade {
  readonly fixed: readonly DefectRow[];
  readonly new: readonly DefectRow[];
  readonly remaining: readonly DefectRow[];
}

/** For a downgrade, too: `fixed` is what only the first release has. */
export function compareDefects(from: string, to: string): Upgrade {
  const before = defectsOf(from);
  const after = defectsOf(to);
  const isIn = (rows: readonly DefectRow[], { issue }: DefectRow): boolean =>
    rows.some((row) => row.issue === issue);
  return {
    fixed: before.filter((row) => !isIn(after, row)),
    new: after.filter((row) => !isIn(before, row)),
    remaining: after.filter((row) => isIn(before, row)),
  };
}

/** "9 of 10 on 3.9.6", or what an unconfirmed defect rests on. */
export function evidenceOfRow({ confirmed, suspectedFrom }: DefectRow): string {
  if (confirmed === undefined) return suspectedFrom ?? "";
  return `${confirmed.shown} of ${confirmed.runs} on ${confirmed.on}`;
}
