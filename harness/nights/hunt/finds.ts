import { buildModel, wordsOf } from "../../../checkers/exploration/index.ts";
import type { Outcome } from "../../../checkers/index.ts";
import { zookeeperModel } from "../../../model/zookeeper/index.ts";
import { readExploration, readRunManifest } from "../../../results/index.ts";
import type { JobResult } from "../../../results/nights/index.ts";
import { exploringCommand } from "../../defects/reproductions.ts";
import { translate } from "../../defects/translation/translation.ts";
import { formatStep } from "../../faults/step-text.ts";
import { quoted } from "../../terminal/command-line.ts";
import type { Find } from "./find-report.ts";

/** A job that has ended, with the absolute path of its run. */
export interface EndedJob {
  readonly result: JobResult;
  readonly directory: string;
}

/** What an exploration of the model has shown. No server has tried it yet. */
export function findsInModel(release: string, { result, directory }: EndedJob): readonly Find[] {
  if (!isFind(result.verdict)) return [];
  const { parameters, counterexamples = [] } = readExploration(directory).result;
  const model = buildModel(zookeeperModel, { parameters });
  const promises = [...(model.invariants ?? []), ...(model.recoverable ?? [])];
  return counterexamples.map((counterexample): Find => {
    const { property, issues = null, steps } = counterexample;
    const words = wordsOf(model, counterexample);
    const translation = translate(parameters, counterexample);
    return {
      name: issues?.[0] ?? `unexplained-${property}`,
      issues,
      release,
      meaning: promises.find(({ name }) => name === property)?.meaning ?? property,
      steps: steps.map(({ action }, index) => words[index] ?? action),
      schedule: "steps" in translation ? translation.steps.map(formatStep) : [],
      options: "steps" in translation ? translation.options : {},
      onServers: {
        shown: 0,
        runs: 0,
        note: "obstacle" in translation ? translation.obstacle : "the model alone shows it",
      },
      command: exploringCommand(parameters, property),
    };
  });
}

/** What a run on real servers has shown. */
export function findsOnServers(release: string, { result, directory }: EndedJob): readonly Find[] {
  if (!isFind(result.verdict)) return [];
  const { verdicts, schedule } = readRunManifest(directory);
  return verdicts
    .filter(({ verdict, sameCauseAs }) => isFind(verdict) && sameCauseAs === undefined)
    .map(({ name, meaning = name, detail, issues = [] }) => ({
      name: issues[0]?.issue ?? `unexplained-${name}`,
      issues: issues.map(({ issue }) => issue),
      release,
      meaning,
      steps: [],
      schedule: schedule.filter((step) => typeof step === "string"),
      onServers: { shown: 1, runs: 1, note: directory, seen: detail },
      command: `zabcheck replay ${quoted(directory)}`,
    }));
}

/** A find of the model, with the outcome of the runs in which real servers took its steps. */
export function withRuns(find: Find, runs: readonly EndedJob[]): Find {
  if (runs.length === 0) return find;
  const showing = runs.flatMap((run) =>
    findsOnServers(find.release, run)
      // Another known defect that breaks no promise does not confirm this one.
      .filter(({ issues }) => run.result.verdict === "violated" || issues?.includes(find.name))
      .slice(0, 1),
  );
  const first = showing[0]?.onServers ?? { note: runs.at(-1)!.directory };
  return { ...find, onServers: { ...first, shown: showing.length, runs: runs.length } };
}

function isFind(outcome: Outcome): boolean {
  return outcome === "violated" || outcome === "known-defect";
}
