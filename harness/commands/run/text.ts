import { maxBy } from "../../../checkers/support/collections.ts";
import {
  type Incident,
  type Outcome,
  type Verdict,
  incidentsOf,
  outcomeOf,
} from "../../../checkers/index.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { isAboutNodes } from "../../../checkers/verdicts/incidents/index.ts";
import { type RunEvidence, type RunManifest, clientsOf, workSentence } from "../../../results/index.ts";
import { chooseBaseline, releaseOfRun } from "../../run/experiment/index.ts";
import type { RunResult } from "../../run/run-kind.ts";
import {
  briefObservationLines,
  briefVerdictLines,
  suggestedElection,
  withoutEvidenceLines,
} from "../../io/terminal/brief-verdicts.ts";
import { exitOutcome } from "../../io/terminal/known-defects.ts";
import { marked, noMark } from "../../io/terminal/marked-lines.ts";
import { variantFileWords } from "../../io/terminal/consent.ts";
import { isModule } from "../../../model/command-words.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  wrap,
  paragraph,
} from "../../io/terminal/summary.ts";
import { allVerdictLines, observationLines } from "../../io/terminal/verdicts.ts";
import {
  describeFault,
  describePassedSearch,
  describeRun,
  describeSkipped,
  headlineOf,
  outageOf,
} from "../../../results/text/index.ts";
import { effectSentences, evidenceLines, faultSentences } from "./evidence-text.ts";
import { episodeLines } from "./episode-text.ts";
import { failureLines } from "./failures-text.ts";

const missedBugHint =
  "hint:   this run did not expose the seeded bug; try other seeds, more --time or other --faults";

/** What a run prints at its end. */
export function runTerminalSummary(result: RunResult): TerminalSummary {
  const { manifest } = result;
  const { verdicts, warnings = [] } = manifest;
  const warningLines = warnings.flatMap((warning) => marked("warning", warning, { linesMax: Infinity }));
  const outcome = outcomeOf(verdicts);
  return {
    brief: () => [
      ...briefLines(manifest, outcome),
      ...failureLines(result),
      ...episodeLines(result, false),
      ...warningLines,
    ],
    full: () => [
      ...fullLines(manifest),
      ...failureLines(result),
      ...episodeLines(result, true),
      ...warningLines,
    ],
    outcome,
    about: describeRun(manifest),
    next: nextLines(result, outcome),
  };
}

/**
 * The default output, in this order: a paragraph on the work, the faults and their effects; what was left
 * out; the observations; and the verdicts. A search has its own first paragraph.
 */
function briefLines(manifest: RunManifest, outcome: Outcome): readonly string[] {
  const { verdicts, observations, evidence } = manifest;
  const sentences = [workSentence(manifest), ...faultSentences(evidence), ...effectSentences(manifest)];
  const ordered = outcome === "holds" ? workloadFirst(verdicts) : verdicts;
  // Somebody who tests a system looks for its nodes first, and for ZooKeeper's figures later.
  const [first] = incidentsOf(verdicts);
  const theirs = verdictsOfSystem(manifest);
  const isTheirs =
    first === undefined ? theirs.some(({ verdict }) => verdict === "unknown") : isAboutNodes(first);
  const headline = isTheirs ? [...paragraph(headlineOf(verdicts)), ""] : [];
  return [
    ...headline,
    ...(searchLines(manifest) ?? paragraph(sentences.join(" "))),
    "",
    ...describeSkipped(manifest).flatMap((sentence) => marked("skipped", sentence)),
    ...briefObservationLines(observations),
    ...briefVerdictLines(
      ordered,
      (incident) => (isAboutNodes(incident) ? [] : faultBefore(incident, evidence)),
      theirs,
    ),
    ...(outcome === "holds" ? withoutEvidenceLines(manifest.withoutEvidence) : []),
  ];
}

/** Those of a user's nodes and their operations. They come before that of the run itself. */
function verdictsOfSystem({ spec, verdicts }: RunManifest): readonly Verdict[] {
  const count = verdicts.findIndex(({ name }) => name === "run-coverage");
  return clientsOf(spec).has("names") ? verdicts.slice(0, Math.max(0, count)) : [];
}

/** Moves the verdicts about the run itself to the end. */
function workloadFirst(verdicts: readonly Verdict[]): readonly Verdict[] {
  const isAboutRun = ({ name }: Verdict): boolean => name === "run-coverage" || name === "recovery";
  return [...verdicts.filter((verdict) => !isAboutRun(verdict)), ...verdicts.filter(isAboutRun)];
}

/** The verbose output: all observations and verdicts, what the run exercised, and how to repeat it. */
function fullLines(manifest: RunManifest): readonly string[] {
  const { verdicts, observations, evidence, command } = manifest;
  const lines = [
    ...observationLines(observations),
    ...allVerdictLines(verdicts),
    ...withoutEvidenceLines(manifest.withoutEvidence, { isFull: true }),
    "",
    ...(searchLines(manifest) ?? []),
    workSentence(manifest),
  ];
  if (evidence !== undefined) lines.push(...evidenceLines(evidence, outageOf(manifest)));
  if (command !== null) lines.push(`again:  ${command}`);
  return lines;
}

function nextLines({ manifest, directory }: RunResult, outcome: Outcome): readonly string[] {
  const lines = [
    fileLine("report", `${directory}/report.html`),
    ...commandLines(nextCommand(manifest, shortPath(directory), outcome)),
    ...baselineLines(manifest, shortPath(directory)),
  ];
  const hasSeededBug = manifest.spec["variant"] !== undefined || manifest.spec["mutant"] !== undefined;
  return hasSeededBug && outcome === "holds" ? [missedBugHint, ...lines] : lines;
}

/** A single run in Docker leaves the comparison to the user, because it takes three more runs. */
function baselineLines(manifest: RunManifest, folder: string): readonly string[] {
  const { spec, cluster, verdicts } = manifest;
  const isOwn = cluster.kind === "docker" && (spec["image"] ?? spec["distribution"]) !== undefined;
  if (!isOwn || exitOutcome(manifest) !== "violated" || verdicts.some(({ name }) => name === "startup"))
    return [];
  const release = chooseBaseline(spec["baseline"] as string | undefined, releaseOfRun(manifest));
  if (release === undefined) return [];
  return [
    `hint:   stock ${release} was not tried. This shows whether it fails too:`,
    ...commandLines(commandOf("replay", folder, "--release", release), " ".repeat(8)),
  ];
}

/** Suggests repeating a failure if zabcheck has started the servers itself, and otherwise a closer look. */
function nextCommand(
  { spec, cluster, search, observations }: RunManifest,
  folder: string,
  outcome: Outcome,
): string {
  const hasFailed = outcome === "violated" || outcome === "known-defect";
  // A search has already tried to shrink its failing trial, and each trial of a whole system takes minutes.
  if (hasFailed && cluster.kind !== "connected")
    return commandOf(
      search === undefined && !clientsOf(spec).has("names") ? "shrink" : "replay",
      folder,
      ...variantFileWords(spec["variant"]),
    );

  // `check` executes a user's module only if the command line names it.
  const module = isModule(spec.workload) ? ["--workload", shortPath(spec.workload)] : [];
  const election = spec["election"] === undefined ? suggestedElection(observations) : undefined;
  return commandOf("check", folder, ...module, ...(election ?? ["--verbose"]));
}

const shownStepsMax = 20;

/**
 * A search tries a program in many trials: each scenario alone, then with single faults, then with pairs. The
 * stored run is one of those trials, and these lines say which. Undefined for any other run.
 */
function searchLines({ search, schedule, outcome }: RunManifest): readonly string[] | undefined {
  if (search === undefined) return undefined;
  return outcome === "violated"
    ? failedTrialLines(search, schedule)
    : describePassedSearch(search).flatMap(paragraph);
}

type Search = NonNullable<RunManifest["search"]>;

function failedTrialLines(
  { scenario, faults }: Search,
  schedule: RunManifest["schedule"],
): readonly string[] {
  const steps =
    schedule.length > shownStepsMax
      ? `${schedule.length} steps, because it did not fail again with fewer`
      : schedule.filter((step) => typeof step === "string").join(", ");
  return [
    ...wrap("scenario  ", scenario),
    ...faults.flatMap((fault) => wrap("fault     ", fault)),
    ...wrap("schedule  ", steps),
  ];
}

/** The last fault before an incident began. It need not be the cause. */
function faultBefore({ startNs }: Incident, evidence: RunEvidence | undefined): readonly string[] {
  if (startNs === undefined || evidence === undefined) return [];
  const violationMs = startNs / nsPerMs;
  const earlierFaults = evidence.faults
    .filter(({ outcome }) => outcome === "applied")
    .filter(({ fromMs }) => fromMs !== undefined && fromMs <= violationMs);
  const last = maxBy(earlierFaults, ({ fromMs }) => fromMs!);
  if (last === undefined) return [];
  return marked(
    noMark,
    `the last fault before it: ${describeFault(last)}, at ${(last.fromMs! / 1000).toFixed(1)} s`,
  );
}
