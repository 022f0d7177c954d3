import type { Command } from "commander";
import {
  integerBetween,
  optionWithDefault,
  parseDurationMs,
  parseSizeBytes,
} from "../../io/terminal/command-line.ts";
import { parseQueueAddress, requireQueuePackages } from "../../nightly/queue/address.ts";
import type { WorkerFlags } from "./worker-command.ts";

/** `zabcheck worker`: runs the jobs of plans that use a queue. */
export function defineWorker(command: Command): void {
  command
    .requiredOption("--queue <url>", "the plan's Redis server: redis://HOST:PORT", parseQueueAddress)
    .option(
      "--memory <size>",
      "for all jobs together (default: what is available, up to three quarters of the machine's)",
      parseSizeBytes,
    )
    .option(
      "--processors <number>",
      "for all jobs together (default: the machine's)",
      integerBetween(1, 1024),
    )
    .addOption(
      optionWithDefault(
        "--lock <duration>",
        "a worker silent for this long loses its job to another",
        parseDurationMs,
        "30s",
      ),
    )
    .option(
      "--results <folder>",
      "folder in which jobs run; their results are sent to the plan",
      "zabcheck-results/worker",
    )
    .addHelpText(
      "after",
      `
Anyone who can write to the Redis server decides what runs here. Keep it on a network that you trust, or set a password.

Examples:
  zabcheck worker --queue redis://10.0.0.7
  zabcheck nightly docker --time 8h --queue redis://10.0.0.7    # on one host, any`,
    )
    .action(async (flags: WorkerFlags) => {
      requireQueuePackages();
      const { workerCommand } = await import("./worker-command.ts");
      await workerCommand(flags);
    });
}
