import type { Command } from "commander";
import { integerBetween, parseSeed } from "../../terminal/command-line.ts";
import type { EmbeddedFlags } from "./flags.ts";

/** `zabcheck embedded`: a ZooKeeper ensemble for the tests of applications. */
export function addEmbedded(program: Command): void {
  program
    .command("embedded")
    .description("serve a simulated ensemble to any ZooKeeper client, for tests of applications")
    .option(
      "--port <number>",
      "port of the first server on the loopback interface; the others use the following ports; 0 picks free ports",
      integerBetween(0, 65_535 - 18),
      2181,
    )
    .option(
      "--control <number>",
      "port for faults over HTTP; 0 takes a free one",
      integerBetween(0, 65_535),
      0,
    )
    .option("--servers <number>", "number of servers with a vote", integerBetween(1, 9), 3)
    .option("--observers <number>", "number of observers", integerBetween(0, 9), 0)
    .option("--faults <list>", "apply random faults, such as partition,kill,pause (see zabcheck faults)")
    .option("--seed <number>", "seed of the random faults (default: a random one, printed)", parseSeed)
    .option("--json", "print the addresses as one JSON object")
    .addHelpText(
      "after",
      `
It prints what a client connects to, and then the address for faults. Everything is in memory and gone when it ends.

Examples:
  zabcheck embedded --control 2180
  curl -d 'kill leader' http://127.0.0.1:2180/faults
  curl -d 'expire all' http://127.0.0.1:2180/faults
  curl -X DELETE http://127.0.0.1:2180/faults
  zabcheck embedded --faults kill,pause --seed 7

All of it: docs/embedded.md`,
    )
    .action(async (flags: EmbeddedFlags) => {
      const { embeddedCommand } = await import("./embedded-command.ts");
      await embeddedCommand(flags);
    });
}
