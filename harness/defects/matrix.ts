import { describeFix } from "../../checkers/index.ts";
import {
  type ServerDefect,
  asIssue,
  hasDefect,
  releaseLine,
  releases,
  serverDefect,
  serverDefects,
  shortId,
} from "../../model/index.ts";
import { markdownTable } from "../../results/index.ts";
import { describeRanges } from "./ranges.ts";
import { describeExperiment, describeIssues, describeRemedy, isFinding } from "./report.ts";
import { reproductions } from "./reproductions.ts";
import { type DefectRow, evidenceOfRow, rowOf, rowsOf, worstFirst } from "./table.ts";
import { describeTally, talliesOf } from "./track-record.ts";

/** `docs/defects.md`: for people who are deciding whether to upgrade. */
export function defectsPage(): string {
  const rows = worstFirst(serverDefects.map((defect) => rowOf(defect)));
  const measured = rowsOf("defect", rows);
  const harmless = rowsOf("harmless", rows);
  const suspected = rowsOf("unconfirmed", rows);
  return [
    "# What ZooKeeper's releases can lose",
    "",
    "For people who decide about an upgrade. `zabcheck defects 3.8.4 3.9.6` prints what is gone, what is new and what remains between",
    "two releases. Most of the listed defects are in elections and synchronization; ZooKeeper has others.",
    "",
    "A column is a line of releases. `all` means that every release of the line has the defect, and an empty cell that none has it.",
    "Most of these ranges are inferred from the issues and the sources. Where we know of no first release with a defect, all older",
    "releases count as affected. The last column says on which release the defect was measured. Its section marks an end of a",
    "range as measured if runs showed the defect there, and showed nothing on the release beyond it, if its line has one.",
    "",
    ...matrix(measured, "impact", "runs that show it"),
    "",
    "The runs count only if they show the defect's own symptom. `npm run track-record -- NAME` stores them in",
    "`harness/defects/track-record`. This file is generated from that folder and from `model/defects/records`:",
    "`npx vitest run harness/defects/table -u`.",
    "",
    ...measured.flatMap(sectionOf),
    "# Harmless behaviour",
    "",
    "Runs can hit these, so they have names. They are not counted as defects.",
    "",
    ...matrix(harmless, "impact", "runs that show it"),
    "",
    ...harmless.flatMap(sectionOf),
    "# Unconfirmed defects",
    "",
    "`zabcheck reproduce` cannot show these on unmodified servers. Those that are known from a test are exceptions whose effect on",
    "clients was measured, by the tests in `harness/defects/exceptions`.",
    "",
    ...matrix(suspected, "expected impact", "known from"),
    "",
    ...suspected.flatMap(sectionOf),
  ].join("\n");
}

/** A table with a row for each defect, and a column for each line of releases, such as 3.8. */
function matrix(rows: readonly DefectRow[], impactTitle: string, evidenceTitle: string): readonly string[] {
  const lines = [...new Set(releases.map(releaseLine))];
  return markdownTable([
    ["defect", impactTitle, ...lines, evidenceTitle],
    ...rows.map((row) => [
      `[${row.issue}](#${row.issue.toLowerCase()})`,
      row.impact,
      ...lines.map((line) => affectedIn(line, serverDefect(row.issue)!)),
      evidenceOfRow(row),
    ]),
  ]);
}

/**
 * "all", "up to 3.8.4", "from 3.9.3", "3.9.3", or nothing. A defect comes and goes at most once in a line.
 */
function affectedIn(line: string, defect: ServerDefect): string {
  const all = releases.filter((release) => releaseLine(release) === line);
  const affected = all.filter((release) => hasDefect(release, defect));
  const first = affected[0];
  const last = affected.at(-1);
  if (first === undefined) return "";
  if (affected.length === all.length) return "all";
  if (last === all.at(-1)) return `from ${first}`;
  if (first === last) return first;
  return first === all[0] ? `up to ${last}` : `${first} to ${last}`;
}

function sectionOf(row: DefectRow): readonly string[] {
  const { issue, impact, suspectedImpact, isConfirmed } = row;
  const defect = serverDefect(issue)!;
  const { summary, needs, method, explorations, tried, seenOn, harmless, proposal, reportedAs, upstream } =
    defect;
  // `shortId` removes the prefix "ZOOKEEPER-". An id without it is our own name for a defect.
  const isInTracker = issue !== shortId(issue);
  const issueLink = isInTracker ? ` ([the issue](https://issues.apache.org/jira/browse/${issue}))` : "";
  const commands = reproductions
    .filter((reproduction) => reproduction.defect === defect)
    .map((reproduction) => {
      const tallies = talliesOf(reproduction).map((tally) => describeTally(reproduction, tally));
      return `\`zabcheck reproduce ${reproduction.name}\`: ${tallies.join("; ") || "not measured yet"}.`;
    });
  const suspicion = suspectedImpact === undefined ? "" : ` We also suspect: ${suspectedImpact}.`;
  const items = [
    `${isConfirmed ? "Impact" : "Expected impact"}: ${impact}.${suspicion}`,
    `Trigger: ${needs}.`,
    `It is in \`${method}\`, and is ${describeFix(asIssue(defect))}${issueLink}.`,
    `Releases: ${describeRanges(defect)}.`,
  ];
  if (defect.experiment !== undefined) items.push(describeExperiment(defect.experiment));
  if (harmless !== undefined) items.push(`It is harmless: ${harmless}.`);
  if (proposal !== undefined) items.push(`Remedy: ${describeRemedy(defect)}`);
  if (!isInTracker && (isFinding(row) || (upstream ?? reportedAs) !== undefined))
    items.push(describeIssues(defect));
  else if (reportedAs !== undefined) items.push(reportedAs);
  // A finding is an open defect that has our own name, and its own page in docs/findings.
  if (isFinding(row))
    items.push(
      `[Our report](findings/${issue}.md) ${isConfirmed ? "has the messages, and links" : "links"} to the code.`,
    );
  items.push(...commands);
  if (explorations !== undefined)
    items.push(`\`zabcheck explore zookeeper --defect ${shortId(issue)}\` shows it in the model.`);
  if (!isConfirmed && seenOn !== undefined)
    items.push(`It was seen on ${seenOn.join(", ")}, but has no reproduction that confirms it.`);
  if (tried !== undefined) items.push(tried);
  return [`## ${issue}`, "", summary, "", ...items.map((item) => `- ${item}`), ""];
}
