import { plural } from "../../../model/index.ts";
import { runOutputOf } from "../../run/library.ts";
import { runTrace } from "../../run/run-trace.ts";
import type { RunOptions } from "../../run/spec.ts";
import { briefVerdictLines } from "../../io/terminal/brief-verdicts.ts";
import { exitWith, printJson } from "../../io/terminal/command-line.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { marked } from "../../io/terminal/marked-lines.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { type Verbosity, fileLine, printSummary, paragraph } from "../../io/terminal/summary.ts";
import { sameHistory } from "../../run/traces/same-history.ts";
import { sameLogs } from "../../run/traces/server-path.ts";
import { loadTrace, readTrace } from "../../run/traces/trace-workload.ts";
import { type KnownDefects, exitOutcome } from "../../io/terminal/known-defects.ts";
import { runTerminalSummary } from "../run/text.ts";

interface Flags extends Verbosity {
  readonly results: string;
  readonly variant?: string;
  readonly knownDefects?: KnownDefects;
  readonly json?: boolean;
}

/**
 * `zabcheck replay TRACE --cluster KIND`: an ensemble takes the steps of a trace. Throws the errors
 * of `runTrace`.
 */
export async function replayOnCluster(path: string, servers: RunOptions, flags: Flags): Promise<void> {
  const trace = readTrace(path);
  const loaded = await loadTrace(trace, path, flags.variant);
  const progress = await makeProgress(flags);
  if (loaded.hasVariantChanged === true)
    progress.note("the variant's file has changed since the trace was written");
  const result = await withInterruption(
    (signal) => runTrace(loaded, servers, { results: flags.results, progress, signal }),
    progress.note,
  );
  const { verdicts, cluster } = result.manifest;
  const comparisons = verdicts.filter(({ name }) => name === sameHistory || name === sameLogs);
  const steps = plural(trace.counterexample.steps.length, "step");
  const brief = (): readonly string[] => [
    ...paragraph(`zabcheck replayed the model's ${steps} on ${plural(cluster.servers.length, "server")}.`),
    "",
    ...comparisons.flatMap(({ name, verdict, vacuous, detail }) =>
      marked(vacuous ? "skipped" : verdict, `${name}  ${detail}`),
    ),
    ...briefVerdictLines(verdicts.filter((verdict) => !comparisons.includes(verdict))),
  ];
  const about = `a trace of ${trace.model}${trace.variant === null ? "" : ` (${trace.variant})`} on ${cluster.version}`;
  const next = [fileLine("report", `${result.directory}/report.html`)];
  if (flags.json === true) printJson(runOutputOf(result));
  else printSummary({ ...runTerminalSummary(result), brief, about, next }, flags);
  exitWith(exitOutcome(result.manifest, flags.knownDefects));
}
