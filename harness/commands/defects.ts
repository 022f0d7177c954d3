import type { Command } from "commander";
import {
  InputError,
  newestOfEachLine,
  releaseLine,
  releases,
  describeSubstitution,
  knownRelease,
} from "../../model/index.ts";
import { columns, defectsOf } from "../defects/table.ts";
import { printJson, print } from "../terminal/command-line.ts";
import { hintOfNames } from "../terminal/names.ts";

interface DefectsFlags {
  readonly release?: string;
  readonly json?: boolean;
}

/** `zabcheck defects`: what ZooKeeper's releases can lose. */
export function defineDefects(command: Command): void {
  command
    .argument("[release...]", "such as 3.9.3; by default the newest release of each line")
    .option("--release <list>", "the same, separated by commas")
    .option("--json", "print one JSON object")
    .action(defectsCommand);
}

/** Throws InputError for a text that is not a release, and for a release before those of the table. */
function defectsCommand(given: readonly string[], flags: DefectsFlags): void {
  const asked = [...given, ...(flags.release === undefined ? [] : [flags.release])].flatMap((list) =>
    list.split(","),
  );
  const unknown = asked.find((release) => knownRelease(release) === undefined);
  if (unknown !== undefined) {
    const inLine = releases.filter((release) => releaseLine(release) === releaseLine(unknown));
    throw new InputError(
      `unknown release '${unknown}'`,
      hintOfNames(unknown, inLine.length > 0 ? inLine : releases),
    );
  }
  const shown = (asked.length === 0 ? newestOfEachLine : asked).map((release) => ({
    release,
    defects: defectsOf(knownRelease(release)!),
  }));
  for (const line of asked.flatMap((release) => describeSubstitution(release) ?? []))
    process.stderr.write(`${line}\n`);
  if (flags.json === true) return printJson({ releases: shown });
  const all = shown.flatMap(({ defects }) => defects);
  const wide = columns.map(({ title, of }) =>
    Math.max(title.length, ...all.map((defect) => of(defect).length)),
  );
  const line = (cells: readonly string[]): string =>
    `  ${cells.map((cell, index) => cell.padEnd(wide[index]!)).join("  ")}`.trimEnd();
  print(line(columns.map(({ title }) => title)));
  for (const { release, defects } of shown) {
    print(`\n${release}`);
    for (const defect of defects) print(line(columns.map(({ of }) => of(defect))));
  }
  print("\non real servers: zabcheck reproduce");
  print("in the model:    zabcheck explore zookeeper --release RELEASE");
}
