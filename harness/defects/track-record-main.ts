/* `npm run track-record`: measures reproductions on stock releases, and adds the series to `track-record/`. */
import { Command, Option } from "commander";
import { integerBetween, print, resultsOption } from "../io/terminal/command-line.ts";
import { exitCodes } from "../io/terminal/exit-codes.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { makeProgress } from "../io/terminal/progress.ts";
import { exitCodeOfCommand } from "../io/terminal/run-command.ts";
import { reproduce } from "./reproduce.ts";
import { findReproduction, reproductions } from "./reproductions.ts";
import { openTrackRecord } from "./track-record.ts";

interface Flags {
  readonly runs?: number;
  readonly release?: string;
  readonly control?: boolean;
  readonly patched?: boolean;
  readonly results: string;
}

async function measure(names: readonly string[], flags: Flags): Promise<void> {
  const chosen = names.includes("all") ? reproductions : names.map(findReproduction);
  const options = {
    results: flags.results,
    runs: flags.runs,
    only: flags.release?.split(","),
    isControl: flags.control,
    isPatched: flags.patched,
    trackRecord: await openTrackRecord(),
    progress: await makeProgress(),
    onResult: (sentence: string) => print(sentence),
  };
  await withInterruption(async (signal) => {
    for (const reproduction of chosen) {
      if (signal.aborted) return;
      const { manifest } = await reproduce(reproduction, { ...options, signal });
      if (manifest.outcome !== "holds") process.exitCode = exitCodes.violated;
    }
  }, options.progress.note);
}

const program = new Command("npm run track-record --")
  .argument("<defect...>", "names such as 4925, or all")
  .option("--runs <number>", "runs on each release", integerBetween(1, 100))
  .option("--release <list>", "run on each of these releases, or with each of these settings")
  .option("--control", "only run the schedule without its decisive steps, which must show nothing")
  .addOption(
    new Option("--patched", "only run it with the patches, which must show nothing").conflicts("control"),
  )
  .addOption(resultsOption())
  .action(measure);

process.exitCode = await exitCodeOfCommand(async () => {
  await program.parseAsync();
});
