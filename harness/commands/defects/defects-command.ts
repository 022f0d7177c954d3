import { InputError, releases, newestOfEachLine } from "../../../model/index.ts";
import { print, printJson } from "../../terminal/command-line.ts";
import { hintOfNames } from "../../terminal/names.ts";
import { columns, defectsOf } from "./table.ts";

/** Throws InputError for a release that the table does not have. */
export function defectsCommand(
  release: string | undefined,
  { json = false }: { readonly json?: boolean },
): void {
  if (release !== undefined && !releases.includes(release))
    throw new InputError(`unknown release '${release}'`, hintOfNames(release, releases));
  const shown = release === undefined ? newestOfEachLine : [release];
  if (json) {
    printJson({ releases: shown.map((each) => ({ release: each, defects: defectsOf(each) })) });
    return;
  }
  const rows = shown.map((each) => [each, defectsOf(each)] as const);
  const wide = columns.map(({ title, of }) =>
    Math.max(title.length, ...rows.flatMap(([, defects]) => defects.map((defect) => of(defect).length))),
  );
  const line = (cells: readonly string[]): string =>
    `  ${cells.map((cell, index) => cell.padEnd(wide[index]!)).join("  ")}`.trimEnd();
  print(line(columns.map(({ title }) => title)));
  for (const [each, defects] of rows) {
    print("");
    print(each);
    for (const defect of defects) print(line(columns.map(({ of }) => of(defect))));
  }
  print("");
  print("a shortest way there: zabcheck explore zookeeper --release RELEASE");
}
