import {
  defects,
  hasDefect,
  nameOfDefect,
  type Defect,
  type DefectId,
  releases as allReleases,
  releaseLine,
} from "../../../model/index.ts";
import { confirmations } from "../confirm/confirmations.ts";
import { exhibits } from "../museum/index.ts";

/** One defect of one release. */
export interface DefectInRelease extends Pick<Defect, "summary" | "loses" | "needs" | "fixedIn"> {
  /** "ZOOKEEPER-4925" */
  readonly issue: string;
  /** True if it was seen on unmodified servers of some release; false if only the model shows it. */
  readonly isConfirmed: boolean;
  /** How many runs of a schedule showed it; absent if that was not counted. */
  readonly confirmed?: { readonly release: string; readonly shown: number; readonly runs: number };
}

/** What a release can lose, acknowledged writes first. */
export function defectsOf(release: string): readonly DefectInRelease[] {
  const rows = defects
    .filter((defect) => hasDefect(release, defect))
    .map(({ id, summary, loses, needs, fixedIn, seenOn }): DefectInRelease => {
      const confirmed = confirmedRuns(id);
      return {
        issue: nameOfDefect(id),
        summary,
        loses,
        needs,
        fixedIn,
        isConfirmed: seenOn !== undefined || confirmed !== undefined,
        ...(confirmed === undefined ? {} : { confirmed }),
      };
    });
  return rows.toSorted((a, b) => weightOf(a) - weightOf(b));
}

/** The outcome of `zabcheck confirm` or `zabcheck museum` on an affected release. */
function confirmedRuns(id: DefectId): DefectInRelease["confirmed"] {
  const { measured = [] } =
    confirmations.find((each) => each.id === id) ?? exhibits.find(({ name }) => name === String(id)) ?? {};
  return measured.find(({ shown }) => shown > 0);
}

const byWeight = ["acknowledged writes", "writes", "agreement", "a server", "time"];

function weightOf({ loses }: DefectInRelease): number {
  return byWeight.findIndex((what) => loses.startsWith(what));
}

/** The table's columns. */
export const columns: readonly { readonly title: string; readonly of: (row: DefectInRelease) => string }[] = [
  { title: "issue", of: ({ issue }) => issue },
  { title: "loses", of: ({ loses }) => loses },
  { title: "when", of: ({ needs }) => needs },
  { title: "fixed in", of: ({ fixedIn }) => fixedIn.join(", ") || "no release" },
  { title: "confirmed", of: confirmationOf },
];

function confirmationOf({ isConfirmed, confirmed }: DefectInRelease): string {
  if (confirmed === undefined) return isConfirmed ? "on real servers" : "by the model only";
  const { release, shown, runs } = confirmed;
  return `${shown} of ${runs} runs on ${release}`;
}

/** `docs/defects.md`: for people who are deciding whether to upgrade. */
export function defectsPage(): string {
  const groups: { readonly releases: string[]; readonly rows: readonly DefectInRelease[] }[] = [];
  for (const release of allReleases.toReversed()) {
    const rows = defectsOf(release);
    const last = groups.at(-1);
    const isSame =
      last !== undefined &&
      releaseLine(last.releases[0]!) === releaseLine(release) &&
      sameIssues(last.rows, rows);
    if (isSame) last.releases.push(release);
    else groups.push({ releases: [release], rows });
  }
  return [
    "# What ZooKeeper's releases can lose",
    "",
    "For people who decide about an upgrade. `zabcheck defects` prints the same table, and",
    "`zabcheck explore zookeeper --release 3.9.3` a shortest way there. Only defects in elections and synchronization are",
    "listed. `10 of 10 runs on 3.9.3`: `zabcheck confirm` or `zabcheck museum` had unmodified servers of that release show it,",
    "by the same steps each time. `by the model only`: the model, which follows the source code, shows it.",
    "",
    "This file is generated: `npx vitest run harness/commands/defects -u`.",
    ...groups.flatMap(({ releases, rows }) => [
      "",
      `## ${releases.toReversed().join(", ")}`,
      "",
      ...markdownTable([
        columns.map(({ title }) => title),
        ...rows.map((row) => columns.map(({ of }) => of(row))),
      ]),
    ]),
    "",
    "## The defects",
    "",
    ...defects.map(({ id, summary }) => `- ${nameOfDefect(id)}: ${summary}`),
    "",
  ].join("\n");
}

function sameIssues(some: readonly DefectInRelease[], others: readonly DefectInRelease[]): boolean {
  return some.map(({ issue }) => issue).join() === others.map(({ issue }) => issue).join();
}

/** The first row has the titles. */
function markdownTable(rows: readonly (readonly string[])[]): readonly string[] {
  const [titles = []] = rows;
  const wide = titles.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(wide[column]!)).join(" | ")} |`;
  return [line(titles), line(wide.map((width) => "-".repeat(width))), ...rows.slice(1).map(line)];
}
