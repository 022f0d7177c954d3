import type { Command } from "commander";
import {
  optionWithDefault,
  parseDurationMs,
  parseSizeBytes,
  resultsOption,
} from "../../terminal/command-line.ts";

export interface HuntFlags {
  readonly release: string;
  readonly time: number;
  readonly memory?: number;
  readonly servers: boolean;
  readonly results: string;
  readonly json?: boolean;
}

/** `zabcheck hunt`: looks for unknown ways in which a release loses data. */
export function addHunt(program: Command): void {
  program
    .command("hunt")
    .description("look for defects of a release for hours, in the model and on real servers")
    .option("--release <version>", "the ZooKeeper release", "3.9.5")
    .addOption(optionWithDefault("--time <duration>", "how long, such as 8h", parseDurationMs, "1h"))
    .option("--memory <size>", "memory limit of an exploration, such as 8g", parseSizeBytes)
    .option("--no-servers", "only explore the model")
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
It explores the model with rising bounds, and reproduces what it finds on unmodified servers.
Between explorations, it tries random message orders on them. It writes a bug report for each
finding. The hunt remembers what it has tried, and continues there when it is called again.`,
    )
    .action(async (flags: HuntFlags) => {
      const { huntCommand } = await import("./hunt-command.ts");
      await huntCommand(flags);
    });
}
