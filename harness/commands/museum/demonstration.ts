import { hasIssue, issueNamed, type KnownIssue } from "../../../checkers/known-issues.ts";
import { InputError } from "../../../model/index.ts";
import type { Manifest } from "../../../results/index.ts";
import { readSchedule } from "../../faults/schedule.ts";
import type { RunRequest } from "../../run/request.ts";
import type { Progress } from "../../terminal/progress.ts";
import { flagsForSteps } from "../run/flags-for-steps.ts";
import { prepareRun } from "../run/run-command.ts";
import type { Comparison } from "./comparisons.ts";
import type { Exhibit } from "./exhibits.ts";

/** The same runs with a defect and without it. */
export interface Demonstration {
  readonly name: string;
  /** "ZOOKEEPER-4925" */
  readonly defect: string;
  /** For `--json`. */
  readonly described: object;
  readonly sides: readonly DemonstrationSide[];
}

export interface DemonstrationSide {
  /** A version, or a setting. */
  readonly release: string;
  readonly isAffected: boolean;
  /** The step at which a schedule is expected to stop. */
  readonly stopsAt?: string | undefined;
  prepare(seed: number, results: string, progress: Progress): Promise<RunRequest>;
  /** Whether a run showed the defect. On the side without the defect, every broken promise counts. */
  shows(manifest: Manifest): boolean;
}

export function issueOf({ issue }: Exhibit): KnownIssue {
  return issueNamed(`ZOOKEEPER-${issue}`)!;
}

/** Runs on an affected release and on a fixed one, or on `only`. */
export function demonstrateExhibit(exhibit: Exhibit, only?: string): Demonstration {
  const { name, affected, fixed, steps, workload, outcome } = exhibit;
  const { issue, summary, fixedIn } = issueOf(exhibit);
  const namesIssue = ({ verdicts }: Manifest): boolean =>
    verdicts.some(
      ({ verdict, issues = [] }) =>
        (verdict === outcome || verdict === "violated") && issues.some((each) => each.issue === issue),
    );
  const releases = only === undefined ? [affected, ...(fixed === undefined ? [] : [fixed])] : [only];
  const sides = releases.map((release): DemonstrationSide => {
    const isAffected = hasIssue(release, issueOf(exhibit));
    return {
      release,
      isAffected,
      stopsAt: isAffected ? undefined : exhibit.fixedStopsAt,
      prepare(seed, results, progress) {
        const flags = flagsForSteps({
          release,
          seed,
          results,
          // A low rate, so that servers are synchronized by DIFF and a loss is not overwritten.
          rate: 30,
          // Few keys, so that clients read what will be lost, but not so few that it is overwritten before the end.
          option: { keys: "20", ...workload },
        });
        const schedule = readSchedule(steps, name);
        return prepareRun("register", flags, progress, { schedule, parameters: { exhibit: name } });
      },
      shows: isAffected && exhibit.anyViolation !== true ? namesIssue : isViolated,
    };
  });
  return { name, defect: issue, described: { ...exhibit, issue, summary, fixedIn }, sides };
}

/** Runs with an affected version or setting and with another one, or with `only`. Throws InputError if that is not known. */
export function demonstrateComparison(comparison: Comparison, only?: string): Demonstration {
  const { name, affected, unaffected, workload, steps, shows } = comparison;
  const known = [...affected, ...unaffected];
  if (only !== undefined && !known.includes(only))
    throw new InputError(`--release: ${name} has no '${only}'`, `it has ${known.join(", ")}`);
  const sides = (only === undefined ? [affected[0], unaffected[0]] : [only]).map(
    (release): DemonstrationSide => {
      const isAffected = affected.includes(release);
      return {
        release,
        isAffected,
        async prepare(seed, results, progress) {
          const own = await comparison.flags(release, progress.note);
          const cluster = own.system === undefined ? "embedded" : "docker";
          const usual = {
            servers: 3,
            clients: 3,
            faults: "none",
            time: 60_000,
            sessionTimeout: 2000,
            option: {},
          };
          return prepareRun(workload, { ...usual, ...own, cluster, seed, results }, progress, {
            ...(steps === undefined ? {} : { schedule: readSchedule(steps, name) }),
            parameters: { exhibit: name },
          });
        },
        shows: (manifest) => manifest.verdicts.some(shows) || (!isAffected && isViolated(manifest)),
      };
    },
  );
  return { name, defect: name, described: comparison, sides };
}

function isViolated({ outcome }: Manifest): boolean {
  return outcome === "violated";
}
