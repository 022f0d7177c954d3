import {
  hasDefect,
  releases,
  type ServerDefect,
  losses,
  serverDefect,
  serverDefects,
} from "../../model/index.ts";

/** One defect of one release. */
export interface DefectInRelease extends Pick<
  ServerDefect,
  "summary" | "loses" | "needs" | "fixedIn" | "isByDesign"
> {
  /** "ZOOKEEPER-4925" */
  readonly issue: string;
  /** True if it was seen on unmodified servers of some release; false if only the model shows it. */
  readonly isConfirmed: boolean;
  /** How many runs of a schedule showed it; absent if that was not counted. */
  readonly confirmed?: { readonly on: string; readonly shown: number; readonly runs: number };
}

/** What a release can lose, acknowledged writes first. */
export function defectsOf(release: string): readonly DefectInRelease[] {
  return serverDefects
    .filter((defect) => hasDefect(release, defect))
    .toSorted((one, other) => losses.indexOf(one.loses) - losses.indexOf(other.loses))
    .map(
      ({ id, summary, loses, needs, fixedIn, isByDesign, seenOn, reproductions = [] }): DefectInRelease => {
        const confirmed = reproductions
          .flatMap(({ measured }) => Object.entries(measured?.on ?? {}))
          .map(([on, [shown, runs]]) => ({ on, shown, runs }))
          .find(({ shown }) => shown > 0);
        return {
          ...{ issue: id, summary, loses, needs, fixedIn },
          ...(isByDesign === undefined ? {} : { isByDesign }),
          isConfirmed: seenOn !== undefined || confirmed !== undefined,
          ...(confirmed === undefined ? {} : { confirmed }),
        };
      },
    );
}

/** The table's columns. */
export const columns: readonly { readonly title: string; readonly of: (row: DefectInRelease) => string }[] = [
  { title: "issue", of: ({ issue }) => issue },
  { title: "loses", of: ({ loses }) => loses },
  { title: "when", of: ({ needs }) => needs },
  {
    title: "fixed in",
    of: ({ fixedIn, isByDesign }) => (isByDesign === true ? "by design" : fixedIn.join(", ") || "no release"),
  },
  { title: "confirmed", of: confirmationOf },
];

function confirmationOf({ issue, isConfirmed, confirmed }: DefectInRelease): string {
  const isModelled = serverDefect(issue)?.explorations !== undefined;
  if (confirmed === undefined)
    return isConfirmed ? "on real servers" : isModelled ? "by the model only" : "by its issue only";
  const { on, shown, runs } = confirmed;
  return `${shown} of ${runs} runs on ${on}`;
}

/** `docs/defects.md`: for people who are deciding whether to upgrade. */
export function defectsPage(): string {
  const since = ({ issue }: DefectInRelease): string => serverDefect(issue)?.since?.join(", ") ?? "always";
  const rows = new Map(releases.flatMap(defectsOf).map((row) => [row.issue, row]));
  const sorted = [...rows.values()].toSorted(
    (one, other) =>
      losses.indexOf(one.loses) - losses.indexOf(other.loses) || one.issue.localeCompare(other.issue),
  );
  const shown = columns.toSpliced(3, 0, { title: "since", of: since });
  return [
    "# What ZooKeeper's releases can lose",
    "",
    "For people who decide about an upgrade. `zabcheck defects 3.8.4 3.9.3` prints the rows of those releases. Most of the listed defects",
    "are in elections and synchronization; ZooKeeper has others. `since` and `fixed in` name the first release of each line; later lines follow the last.",
    "",
    "- `10 of 10 runs on 3.9.3`: `zabcheck reproduce` had unmodified servers of that release show it.",
    "- `on real servers`: it was seen there, but no command reproduces it yet.",
    "- `by the model only`: the model, which follows the source code, shows it.",
    "",
    "This file is generated from `model/defects/records`: `npx vitest run harness/defects/table -u`.",
    "",
    ...markdownTable([
      shown.map(({ title }) => title),
      ...sorted.map((row) => shown.map(({ of }) => of(row))),
    ]),
    "",
    "## The defects",
    "",
    ...serverDefects.map(({ id, summary }) => `- ${id}: ${summary}`),
    "",
  ].join("\n");
}

/** The first row has the titles. */
function markdownTable(rows: readonly (readonly string[])[]): readonly string[] {
  const [titles = []] = rows;
  const wide = titles.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(wide[column]!)).join(" | ")} |`;
  return [line(titles), line(wide.map((width) => "-".repeat(width))), ...rows.slice(1).map(line)];
}
