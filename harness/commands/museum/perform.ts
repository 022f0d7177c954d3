import { worst, type Verdict } from "../../../checkers/index.ts";
import { run } from "../../run/run.ts";
import { exitWith, print, printJson } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { makeProgress, type Progress } from "../../terminal/progress.ts";
import type { Demonstration, DemonstrationSide } from "./demonstration.ts";
import type { ShowingFlags } from "./options.ts";
import { storeRecord } from "./record.ts";

/** The results of an exhibit's runs on one release. */
interface Showing {
  readonly release: string;
  readonly isAffected: boolean;
  readonly runs: number;
  /** Runs that showed the defect. On a release without it, those that broke any promise. */
  readonly shown: number;
  /** Why steps were not taken, for each run in which that happened. Such a run proves nothing. */
  readonly unfinished: readonly string[];
  readonly directories: readonly string[];
}

/** Real servers do not behave the same every time. */
const shareMin = 0.9;
const attemptsMax = 3;

/** Performs the runs of each side. Prints and stores the results, and sets the exit code. Throws any error from `run`. */
export async function perform(exhibit: Demonstration, flags: ShowingFlags, command: string): Promise<void> {
  const progress = await makeProgress();
  const showings: Showing[] = [];
  const startedAt = new Date().toISOString();
  let isInterrupted = false;
  await withInterruption(async (interruption) => {
    for (const side of exhibit.sides) {
      if (interruption.aborted) break;
      const showing = await show(side, flags, progress, interruption);
      showings.push(showing);
      if (flags.json !== true) print(lineOf(showing, exhibit));
    }
    isInterrupted = interruption.aborted;
  }, progress.note);
  const verdicts = showings.map((showing) => verdictOf(showing, exhibit, flags));
  const subject = { name: exhibit.name, command };
  const runs = showings.flatMap(({ directories }) => directories);
  const directory = await storeRecord(flags.results, subject, startedAt, { verdicts, runs, isInterrupted });
  progress.done();
  if (flags.json === true) printJson({ ...exhibit.described, showings, directory });
  exitWith(isInterrupted ? "unknown" : worst(verdicts.map(({ verdict }) => verdict)));
}

/** Whether the harness can still distinguish a release with the defect from one without it. */
function verdictOf(showing: Showing, exhibit: Demonstration, { runs: asked }: ShowingFlags): Verdict {
  const { release, isAffected, runs, shown, unfinished } = showing;
  const issue = exhibit.defect;
  const detail = lineOf(showing, exhibit);
  const counts = { runs, shown };
  if (isAffected) {
    const name = `finds-${exhibit.name}`;
    const meaning = `The harness finds ${issue} on ${release}.`;
    const isFound = shown >= (asked === undefined ? 1 : Math.ceil(shareMin * asked));
    if (isFound) return { name, verdict: "holds", meaning, detail, counts };
    if (unfinished.length === runs) return { name, verdict: "unknown", meaning, detail, counts };
    const summary = `The harness no longer finds ${issue} on ${release}: ${shown} of ${runs} runs showed it`;
    return {
      ...{ name, verdict: "violated", meaning, detail: summary, counts },
      violation: { summary, events: [] },
    };
  }
  const name = `accepts-fix-of-${exhibit.name}`;
  const meaning = `The harness finds nothing on ${release}, which does not have ${issue}.`;
  if (shown > 0) {
    const summary = `The harness finds a defect on ${release}, which does not have ${issue}, in ${shown} of ${runs} runs`;
    return {
      ...{ name, verdict: "violated", meaning, detail: summary, counts },
      violation: { summary, events: [] },
    };
  }
  return { name, verdict: unfinished.length < runs ? "holds" : "unknown", meaning, detail, counts };
}

async function show(
  { release, isAffected, stopsAt, prepare, shows }: DemonstrationSide,
  { runs, results }: ShowingFlags,
  progress: Progress,
  interruption: AbortSignal,
): Promise<Showing> {
  const directories: string[] = [];
  const unfinished: string[] = [];
  let shown = 0;
  const saysEnough = (): boolean =>
    runs === undefined && (isAffected ? shown > 0 : directories.length > unfinished.length);
  for (let seed = 1; seed <= (runs ?? attemptsMax) && !saysEnough() && !interruption.aborted; seed++) {
    const request = await prepare(seed, results, progress);
    const { manifest, directory } = await run(request, progress, interruption);
    const missed = manifest.verdicts.find(({ name, verdict }) => name === "tested" && verdict === "unknown");
    if (shows(manifest)) shown++;
    else if (missed !== undefined && !missed.detail.includes(`'${stopsAt}'`)) unfinished.push(missed.detail);
    directories.push(directory);
  }
  return { release, isAffected, runs: directories.length, shown, unfinished, directories };
}

function lineOf(showing: Showing, exhibit: Demonstration): string {
  const { release, isAffected, runs, shown, unfinished, directories } = showing;
  const expected = isAffected ? "which has the defect" : "which does not have it";
  const missed =
    unfinished.length === 0 ? "" : `; ${unfinished.length} did not get to the end: ${unfinished[0]}`;
  return `${release}, ${expected}: ${shown} of ${runs} runs showed ${exhibit.defect}${missed} (${directories.at(-1)})`;
}
