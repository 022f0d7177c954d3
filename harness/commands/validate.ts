import type { Command } from "commander";
import { exitWith, print, printJson, resultsOption } from "../terminal/command-line.ts";
import { counted, knownDefectsOption, type KnownDefects } from "../terminal/known-defects.ts";

interface ValidateFlags {
  readonly results: string;
  readonly knownDefects?: KnownDefects;
  readonly json?: boolean;
}

/** `zabcheck validate`: checks a run's recorded messages against the model of Zab. */
export function addValidate(program: Command): void {
  program
    .command("validate")
    .description("check that the messages between a run's servers are a behaviour of the model of ZAB")
    .argument("<run>", "latest, or the directory of a run on real servers")
    .addOption(resultsOption())
    .addOption(knownDefectsOption())
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
Runs on real servers record every message between the servers (unless started with --no-messages), and judge them at their
end. This command does it again, and shows the last messages before the first one that the model cannot explain.`,
    )
    .action(validate);
}

async function validate(name: string, flags: ValidateFlags): Promise<void> {
  const [{ findRun }, { judgeMessagesOf }, { allVerdictLines }] = await Promise.all([
    import("../../results/index.ts"),
    import("../evidence/judge-messages.ts"),
    import("../terminal/verdicts.ts"),
  ]);
  const directory = findRun(name, flags.results);
  const check = await judgeMessagesOf(directory);
  if (flags.json === true) printJson({ verdict: check.verdict, checks: [check], directory });
  else {
    for (const line of allVerdictLines([check])) print(line);
    for (const line of lastMessages(check.evidence)) print(`          ${line}`);
  }
  exitWith(counted([check.verdict], flags.knownDefects)[0] ?? "holds");
}

function lastMessages(evidence: unknown): readonly string[] {
  const { before = [] } = (evidence ?? {}) as { readonly before?: readonly string[] };
  return before.length === 0 ? [] : ["the message, and those just before it:", ...before];
}
