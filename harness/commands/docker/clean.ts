import type { Command } from "commander";
import { plural } from "../../../model/plural.ts";
import { type Swept, connectEngine, sweep } from "../../../clusters/index.ts";
import { print, printJson } from "../../io/terminal/command-line.ts";

interface CleanFlags {
  readonly all?: boolean;
  readonly json?: boolean;
}

/** `zabcheck docker clean`: removes what killed runs left in Docker and in the scratch folders. */
export function defineClean(command: Command): void {
  command
    .option(
      "--all",
      "also remove those of running processes, and of other machines that use this Docker Engine",
    )
    .option("--json", "print one JSON object")
    .addHelpText("after", "\nIt never touches results, images, or anything that zabcheck did not create.")
    .action(clean);
}

async function clean(flags: CleanFlags): Promise<void> {
  const swept = await sweep(await connectEngine(), { all: flags.all === true });
  if (flags.json === true) printJson(swept);
  else for (const line of linesOf(swept)) print(line);
}

function linesOf(swept: Swept): readonly string[] {
  const { containers, networks, volumes, folders, kept } = swept;
  const removed = [
    [containers, "container"],
    [networks, "network"],
    [volumes, "volume"],
    [folders, "scratch folder"],
  ] as const;
  const parts = removed.filter(([count]) => count > 0).map(([count, what]) => plural(count, what));
  return [
    parts.length === 0 ? "nothing to remove" : `removed ${parts.join(", ")}`,
    ...kept.map(
      (run) => `kept run ${run}: its process is running, or is on another machine (--all removes it, too)`,
    ),
  ];
}
