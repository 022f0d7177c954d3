import { plural } from "../../../model/plural.ts";
import {
  countsOf,
  type CoverageCell,
  type FailureGroup,
  headline,
  remarksOn,
  triageAdvice,
  notCovered,
  type NightlySummary,
} from "../../../results/nightly/index.ts";

const mark = { holds: "✅", violated: "❌", "known-defect": "⚠️", unknown: "❔" } as const;
/** The number of commands that are shown for each group. The page of a CI job has little room. */
const commandsShown = 2;

/**
 * A nightly run as Markdown, for the page of a CI job:
 *
 *     ## ❌ zabcheck nightly first: violated
 *
 *     2 of 3 jobs hold, 1 violated.
 *
 *     ### ❌ acknowledged-writes: register on embedded (**new**, 1 job)
 *
 *     32 acknowledged writes were lost: ...
 *
 * Each failure ends with the commands that repeat it. The failures that are gone, the coverage and a footer
 * follow.
 */
export function markdownOf(summary: NightlySummary): string {
  const { plan, verdict, failures, gone, coverage, startedAt, seed } = summary;
  const blocks = [
    `## ${mark[verdict]} zabcheck nightly ${escapeMarkdown(plan)}: ${verdict}`,
    headline(summary),
  ];
  for (const sentence of remarksOn(summary)) blocks.push(`⚠️ ${escapeMarkdown(sentence)}`);
  for (const group of failures) blocks.push(failureSection(group));
  const advice = triageAdvice(summary);
  if (advice !== undefined) blocks.push(escapeMarkdown(advice.sentence), codeBlock(advice.entries));
  if (gone.length > 0) blocks.push(goneList(gone));
  if (coverage.cells.length > 0) blocks.push(coverageTable(coverage.cells));
  const gaps = notCovered(coverage);
  if (gaps.length > 0) blocks.push(notCoveredList(gaps));
  const command = inlineCode(summary.command);
  blocks.push(`<sub>${startedAt}, seed ${seed}, ${countsOf(summary)}. Reproduce: ${command}</sub>`);
  return `${blocks.join("\n\n")}\n\n`;
}

function goneList(gone: NightlySummary["gone"]): string {
  const items = gone.map(({ property, where }) => `${escapeMarkdown(property)} (${escapeMarkdown(where)})`);
  return `**Gone:** ${items.join(", ")}`;
}

function notCoveredList(gaps: readonly string[]): string {
  const items = gaps.map((words) => `- ${escapeMarkdown(words)}`).join("\n");
  return `<details><summary>Not covered yet (${gaps.length})</summary>\n\n${items}\n\n</details>`;
}

function failureSection(group: FailureGroup): string {
  const { verdict, property, where, isNew, since, summary, jobs, baseline } = group;
  const age = isNew ? "**new**" : `since ${since.slice(0, "YYYY-MM-DD".length)}`;
  const jobCount = plural(jobs.length, "job");
  const blocks = [
    `### ${mark[verdict]} ${escapeMarkdown(property)}: ${escapeMarkdown(where)} (${age}, ${jobCount})`,
    escapeMarkdown(summary),
  ];
  if (baseline !== undefined) blocks.push(escapeMarkdown(baseline));
  blocks.push(codeBlock(commandsOf(group).join("\n")));
  return blocks.join("\n\n");
}

/** The commands that repeat a failure. That of a shrunk run comes first. */
function commandsOf({ jobs, shrunk }: FailureGroup): readonly string[] {
  const commands = jobs.slice(0, commandsShown).map(({ command }) => command);
  if (shrunk !== undefined) commands.unshift(shrunk);
  if (jobs.length > commandsShown) commands.push(`# and ${jobs.length - commandsShown} more`);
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
    return `| ${escapeMarkdown(workload)} | ${counts.join(" | ")} |`;
  });
  const table = [
    `| faults with an effect, of those applied | ${faults.map(escapeMarkdown).join(" | ")} |`,
    `| --- | ${faults.map(() => "---:").join(" | ")} |`,
    ...rows,
  ];
  return `<details><summary>What it exercised</summary>\n\n${table.join("\n")}\n\n</details>`;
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
