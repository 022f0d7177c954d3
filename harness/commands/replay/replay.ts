import type { Command } from "commander";
import { explorationTrace, findRun, isRun } from "../../../results/index.ts";
import { resultsOption } from "../../terminal/command-line.ts";
import { knownDefectsOption } from "../../terminal/known-defects.ts";
import { addVerbosity } from "../../terminal/story.ts";
import type { ReplayFlags } from "./replay-run.ts";

/** `zabcheck replay RUN|TRACE`: repeats a run with its seed and schedule, or a counterexample step by step. */
export function defineReplay(command: Command): void {
  command
    .argument("<run|trace>", "latest, the directory of a run, or a file of zabcheck explore --trace FILE")
    .addOption(resultsOption())
    .option(
      "--changes",
      "show what each step of a counterexample changes, even if the model describes its steps",
    )
    .addOption(knownDefectsOption())
    .option("--json", "print one JSON object");
  addVerbosity(command)
    .addHelpText(
      "after",
      `
A run on the embedded ensemble must give the same history again, byte for byte; otherwise the exit code is 2.
Real servers never have the same timing. For them, the schedule is repeated and the verdicts are compared.`,
    )
    .action(async (what: string, flags: ReplayFlags) => {
      if (!isRun(what, flags.results)) {
        const { replayCommand } = await import("./replay-trace.ts");
        return replayCommand(what, flags);
      }
      const directory = findRun(what, flags.results);
      const trace = explorationTrace(directory);
      if (trace !== undefined) {
        const { replayCommand } = await import("./replay-trace.ts");
        return replayCommand(trace, flags);
      }
      const { replayRun } = await import("./replay-run.ts");
      return replayRun(directory, flags);
    });
}
