import { plural } from "../../../model/plural.ts";
import { printable } from "../../../model/printable.ts";
import {
  countsOf,
  type CodeCoverage,
  type BehaviourComparison,
  describeBehaviour,
  describeCode,
  describeFailure,
  describeSuspects,
  percentOf,
  withNames,
  describePatches,
  type CoverageCell,
  type FailureGroup,
  headline,
  isBrokenOff,
  recoveryTable,
  remarksOn,
  triageAdvice,
  notCovered,
  type NightlySummary,
} from "../../../results/nightly/index.ts";

const mark = { holds: "✅", violated: "❌", "known-defect": "⚠️", unknown: "❔" } as const;
/** The number of commands that are shown for each group. The page of a CI job has little room. */
const commandsShown = 2;
const namesShown = 20;

/**
 * A nightly run as Markdown, for the page of a CI job:
 *
 *     ## ❌ zabcheck nightly first: violated
 *
 *     2 of 3 jobs hold, 1 violated. The incident: lost write.
 *
 *     ### ❌ lost write: register on embedded (**new**, 1 job)
 *
 *     first seen at 3.4 s, in the responses of s1
 *
 *     32 acknowledged writes were lost: ...
 *
 * Each failure ends with the commands that repeat it. The failures that are gone, the recovery times, the
 * coverage and a footer follow.
 */
export function markdownOf(summary: NightlySummary): string {
  const { plan, verdict, failures, gone, coverage, startedAt, seed, code = [] } = summary;
  const blocks = [
    `## ${mark[verdict]} zabcheck nightly ${escapeMarkdown(plan)}: ${verdict}`,
    escapeMarkdown(headline(summary)),
  ];
  for (const build of code) blocks.push(codeSection(build, code.length > 1));
  if (summary.behaviour !== undefined) blocks.push(behaviourSection(summary.behaviour));
  for (const group of failures) blocks.push(failureSection(group, summary));
  for (const sentence of remarksOn(summary)) blocks.push(`⚠️ ${escapeMarkdown(sentence)}`);
  const patches = describePatches(summary);
  if (patches !== undefined) blocks.push(folded(patches.sentence, escapeMarkdown(patches.names)));
  if (gone.length > 0) blocks.push(goneList(gone));
  const recoveries = recoveryTable(summary);
  if (recoveries !== undefined) blocks.push(tableOf(recoveries));
  if (coverage.cells.length > 0) blocks.push(coverageTable(coverage.cells));
  const gaps = notCovered(coverage);
  if (gaps.length > 0) blocks.push(notCoveredList(gaps));
  const command = inlineCode(summary.command);
  blocks.push(
    `<sub>${startedAt}, seed ${seed}, ${countsOf(summary)}. ${isBrokenOff(summary.ending) ? "Resume" : "Reproduce"}: ${command}</sub>`,
  );
  return printable(`${blocks.join("\n\n")}\n\n`);
}

function codeSection(build: CodeCoverage, needsName: boolean): string {
  const sentences = describeCode(build).map((each) => `- ${escapeMarkdown(withNames(each, namesShown))}`);
  if (needsName) sentences.unshift(`On ${escapeMarkdown(build.where)}:`, "");
  const rows = build.packages.map(({ name, lines, branches }) => [
    name,
    percentOf(lines),
    percentOf(branches),
  ]);
  return `${sentences.join("\n")}\n\n${folded("Code coverage", tableOf([["package", "lines", "branches"], ...rows]))}`;
}

function behaviourSection(comparison: BehaviourComparison): string {
  const [heading, ...sentences] = describeBehaviour(comparison, namesShown).map(escapeMarkdown);
  return [heading, "", ...sentences.map((sentence) => `- ${sentence}`)].join("\n").trim();
}

function goneList(gone: NightlySummary["gone"]): string {
  const items = gone.map(({ title, where }) => `${escapeMarkdown(title)} (${escapeMarkdown(where)})`);
  return `**Gone:** ${items.join(", ")}`;
}

function notCoveredList(gaps: readonly string[]): string {
  const items = gaps.map((words) => `- ${escapeMarkdown(words)}`).join("\n");
  return folded(`Not covered yet (${gaps.length})`, items);
}

/** `label` is our own text, and needs no escapes. */
function folded(label: string, content: string): string {
  return `<details><summary>${label}</summary>\n\n${content}\n\n</details>`;
}

function failureSection(group: FailureGroup, nightlyRun: NightlySummary): string {
  const { verdict, title, where, isNew, since, summary, jobs, baseline } = group;
  const age = isNew ? "**new**" : `since ${since.slice(0, "YYYY-MM-DD".length)}`;
  const jobCount = plural(jobs.length, "job");
  const suspects = describeSuspects(group.suspects);
  const sentences = [
    describeFailure(group),
    summary,
    baseline,
    suspects && withNames(suspects, namesShown),
  ].filter((each) => each !== undefined);
  const blocks = [
    `### ${mark[verdict]} ${escapeMarkdown(title)}: ${escapeMarkdown(where)} (${age}, ${jobCount})`,
    ...sentences.map(escapeMarkdown),
    codeBlock(commandsOf(group).join("\n")),
  ];
  const advice = triageAdvice(nightlyRun, group);
  if (advice !== undefined)
    blocks.push(folded("Accept it", `${escapeMarkdown(advice.sentence)}\n\n${codeBlock(advice.entries)}`));
  return blocks.join("\n\n");
}

/** The commands that repeat a failure. That of a shrunk run comes first. */
function commandsOf({ jobs, shrunk, bisect }: FailureGroup): readonly string[] {
  const commands = jobs.slice(0, commandsShown).map(({ command }) => command);
  if (shrunk !== undefined) commands.unshift(shrunk);
  if (jobs.length > commandsShown) commands.push(`# and ${jobs.length - commandsShown} more`);
  if (bisect !== undefined) commands.push("# for git bisect run, after building:", bisect);
  return commands;
}

/** A row for each workload, and a column for each fault. "3/4" means that 3 of 4 faults had an effect. */
function coverageTable(cells: readonly CoverageCell[]): string {
  const faults = [...new Set(cells.map(({ fault }) => fault))].toSorted();
  const workloads = [...new Set(cells.map(({ workload }) => workload))].toSorted();
  const rows = workloads.map((workload) => {
    const counts = faults.map((fault) => {
      const cell = cells.find((cell) => cell.workload === workload && cell.fault === fault);
      return cell === undefined ? "" : `${cell.effective}/${cell.applied}`;
    });
    return [workload, ...counts];
  });
  return folded(
    "What it exercised",
    tableOf([["faults with an effect, of those applied", ...faults], ...rows]),
  );
}

/** The first row is the head. All columns but the first hold numbers. */
function tableOf([head = [], ...rows]: readonly (readonly string[])[]): string {
  const rule = head.map((_, column) => (column === 0 ? "---" : "---:"));
  return [head, rule, ...rows].map((cells) => `| ${cells.map(escapeMarkdown).join(" | ")} |`).join("\n");
}

/** Escapes Markdown and HTML, on one line. */
function escapeMarkdown(words: string): string {
  return words
    .replaceAll(/\s+/g, " ")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(/[\\`*_[\]|#~]/g, String.raw`\$&`);
}

function codeBlock(content: string): string {
  const ticks = delimiterFor(content, 3);
  return `${ticks}sh\n${content}\n${ticks}`;
}

function inlineCode(content: string): string {
  const ticks = delimiterFor(content, 1);
  return `${ticks}${content}${ticks}`;
}

/** At least `lengthMin` backticks, and more than the content has in a row. */
function delimiterFor(content: string, lengthMin: number): string {
  const runs = content.match(/`+/g) ?? [];
  return "`".repeat(Math.max(lengthMin, ...runs.map((run) => run.length + 1)));
}
