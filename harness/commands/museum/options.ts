import type { Command } from "commander";
import { integerBetween, resultsOption } from "../../terminal/command-line.ts";

/** The options of commands that show a known defect on real servers. */
export interface ShowingFlags {
  readonly runs?: number;
  readonly release?: string;
  readonly results: string;
  readonly json?: boolean;
}

/** `zabcheck museum`: known defects of ZooKeeper, shown on the releases that have them. */
export function addMuseum(program: Command): void {
  const command = program
    .command("museum")
    .description("list known defects of ZooKeeper, its clients and other systems, or show one")
    .argument("[issue]", "such as 4925: runs its schedule on an affected release and on a fixed one");
  addShowingOptions(command).action(async (issue: string | undefined, flags: ShowingFlags) => {
    const { museumCommand } = await import("./museum-command.ts");
    await museumCommand(issue, flags);
  });
}

export function addShowingOptions(command: Command): Command {
  return command
    .option(
      "--runs <number>",
      "runs on each release (default: up to 3, stopping at the first conclusive one)",
      integerBetween(1, 100),
    )
    .option("--release <version>", "run it on this release, or with this setting, only")
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
The exit code is 0 if at least 9 of 10 runs on an affected release show the defect and no run on a fixed one does. Otherwise it is 1.`,
    );
}
