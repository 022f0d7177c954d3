import type { Command } from "commander";
import {
  InputError,
  defaultRelease,
  releaseLine,
  releases,
  serverDefectNamed,
  describeSubstitution,
  knownRelease,
} from "../../model/index.ts";
import { releaseLines, upgradeLines } from "../defects/table-text.ts";
import { compareDefects, defectsOf } from "../defects/table.ts";
import { printJson, print } from "../terminal/command-line.ts";
import { hintOfNames } from "../terminal/names.ts";

interface DefectsFlags {
  readonly json?: boolean;
}

/** `zabcheck defects`: what a release of ZooKeeper can lose, and what an upgrade changes. */
export function defineDefects(command: Command): void {
  command
    .argument(
      "[release...]",
      "one release lists its defects (default: the newest); two, such as 3.8.4 3.9.6, compare them",
    )
    .option("--json", "print one JSON object")
    .action(defectsCommand);
}

/** Throws InputError for a text that is not a release, and for a release before those of the table. */
function defectsCommand(given: readonly string[], flags: DefectsFlags): void {
  const asked = given.flatMap((list) => list.split(","));
  for (const release of asked) requireKnownRelease(release);
  // `knownRelease` may substitute a release of the table for the given one, and the user must learn of that.
  for (const line of asked.flatMap((release) => describeSubstitution(release) ?? []))
    process.stderr.write(`${line}\n`);

  const shown = (asked.length === 0 ? [defaultRelease] : asked).map((release) => ({
    release,
    defects: defectsOf(knownRelease(release)!),
  }));
  // Exactly two releases are compared as an upgrade. Any other number is listed one by one.
  const [from = "", to = ""] = asked;
  const upgrade = asked.length === 2 ? compareDefects(knownRelease(from)!, knownRelease(to)!) : undefined;
  if (flags.json === true)
    return printJson({ releases: shown, ...(upgrade === undefined ? {} : { upgrade }) });

  const lines =
    upgrade === undefined
      ? shown.flatMap(({ release, defects }) => releaseLines(release, defects))
      : upgradeLines(from, to, upgrade);
  for (const line of lines) print(line);
  print("on real servers: zabcheck reproduce DEFECT");
  print("in the model:    zabcheck explore zookeeper --defect DEFECT");
}

function requireKnownRelease(name: string): void {
  if (knownRelease(name) !== undefined) return;
  if (serverDefectNamed(name) !== undefined)
    throw new InputError(`'${name}' is a defect, not a release`, `did you mean: zabcheck reproduce ${name}?`);
  // Suggest the releases of the same line, such as 3.8, if there are any.
  const inLine = releases.filter((release) => releaseLine(release) === releaseLine(name));
  throw new InputError(`unknown release '${name}'`, hintOfNames(name, inLine.length > 0 ? inLine : releases));
}
