import {
  countsOf,
  endingSentence,
  type FailureGroup,
  headline,
  notCovered,
  type NightlySummary,
} from "../../../results/nightly/index.ts";
import { describeMachineLimits } from "../../../results/text/index.ts";

const mark = { holds: "✅", violated: "❌", "known-defect": "⚠️", unknown: "❔" } as const;
/** The number of commands that are shown for each group. The page of a CI job has little room. */
const commandsShown = 2;

/** A nightly run as Markdown, for the page of a CI job. */
export function markdownOf(summary: NightlySummary): string {
  const { plan, verdict, failures, gone, coverage, startedAt, seed } = summary;
  return [
    `## ${mark[verdict]} zabcheck nightly ${escapeMarkdown(plan)}: ${verdict}`,
    `${headline(summary)}${endingSentence(summary)}`,
    ...describeMachineLimits(summary.jobs).map((sentence) => `⚠️ ${escapeMarkdown(sentence)}`),
    ...failures.map(failure),
    ...goneList(gone),
    ...coverageTable(summary),
    ...notCoveredList(notCovered(coverage)),
    `<sub>${startedAt}, seed ${seed}, ${countsOf(summary)}. Reproduce: ${code(summary.command)}</sub>`,
    "",
  ].join("\n\n");
}

function goneList(gone: NightlySummary["gone"]): readonly string[] {
  const items = gone.map(({ property, where }) => `${escapeMarkdown(property)} (${escapeMarkdown(where)})`);
  return items.length === 0 ? [] : [`**Gone:** ${items.join(", ")}`];
}

function notCoveredList(cases: readonly string[]): readonly string[] {
  if (cases.length === 0) return [];
  const items = cases.map((words) => `- ${escapeMarkdown(words)}`).join("\n");
  return [`<details><summary>Not covered yet (${cases.length})</summary>\n\n${items}\n\n</details>`];
}

function failure(group: FailureGroup): string {
  const { verdict, property, where, isNew, since, summary, jobs, baseline, shrunk } = group;
  const when = isNew ? "**new**" : `since ${since.slice(0, 10)}`;
  const rest = jobs.length - commandsShown;
  return [
    `### ${mark[verdict]} ${escapeMarkdown(property)}: ${escapeMarkdown(where)} (${when}, ${jobs.length} ${jobs.length === 1 ? "job" : "jobs"})`,
    escapeMarkdown(summary),
    ...(baseline === undefined ? [] : [escapeMarkdown(baseline)]),
    fence(
      [
        ...(shrunk === undefined ? [] : [shrunk]),
        ...jobs.slice(0, commandsShown).map(({ command }) => command),
        ...(rest > 0 ? [`# and ${rest} more`] : []),
      ].join("\n"),
    ),
  ].join("\n\n");
}

function coverageTable({ coverage }: NightlySummary): readonly string[] {
  const { cells } = coverage;
  if (cells.length === 0) return [];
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
  return [`<details><summary>What it exercised</summary>\n\n${table.join("\n")}\n\n</details>`];
}

/** Escapes Markdown and HTML, on one line. */
function escapeMarkdown(words: string): string {
  return words
    .replaceAll(/\s+/g, " ")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(/[\\`*_[\]|#~]/g, String.raw`\$&`);
}

/** Uses more backticks than the content contains in a row. */
function fence(content: string): string {
  const longest = Math.max(2, ...[...content.matchAll(/`+/g)].map(([run]) => run.length));
  const ticks = "`".repeat(longest + 1);
  return `${ticks}sh\n${content}\n${ticks}`;
}

function code(content: string): string {
  const longest = Math.max(0, ...[...content.matchAll(/`+/g)].map(([run]) => run.length));
  const ticks = "`".repeat(longest + 1);
  return `${ticks}${content}${ticks}`;
}
