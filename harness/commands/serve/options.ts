import type { Command } from "commander";
import { integerBetween, resultsOption } from "../../terminal/command-line.ts";
import type { ServeFlags } from "./flags.ts";

/** `zabcheck serve`: shows every run, exploration and night in the browser. */
export function addServe(program: Command): void {
  program
    .command("serve")
    .description("show all results in the browser, and follow those that are still running")
    .addOption(resultsOption())
    .option(
      "--port <number>",
      "port on the loopback interface; 0 takes a free one",
      integerBetween(0, 65_535),
      4182,
    )
    .option("--static <folder>", "write the page and the results as files for any web server, and end")
    .addHelpText("after", "\nThe server answers only to programs on this machine, and never writes.")
    .action(async (flags: ServeFlags) => {
      const { serveCommand } = await import("./serve-command.ts");
      await serveCommand(flags);
    });
}
