import type { Command } from "commander";
import { addShowingOptions, type ShowingFlags } from "../museum/options.ts";

/** `zabcheck confirm`: reproduces on stock servers a defect that the model predicts for a release. */
export function addConfirm(program: Command): void {
  const command = program
    .command("confirm")
    .description("reproduce the model's counterexample of a known defect on unmodified servers")
    .argument(
      "[issue]",
      "such as 4925: explores the model of an affected release, and runs what it finds there and on a fixed one",
    );
  addShowingOptions(command).action(async (issue: string | undefined, flags: ShowingFlags) => {
    const { confirmCommand } = await import("./confirm-command.ts");
    await confirmCommand(issue, flags);
  });
}
