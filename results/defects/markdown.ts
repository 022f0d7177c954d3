import type { RunExcerpt } from "./excerpt.ts";
import { findingParagraphs } from "./finding-text.ts";
import { markdownTable } from "./markdown-table.ts";
import { diskRows, legendOf, timelineLines } from "./parts.ts";
import type { DefectReport } from "./report.ts";

/** The name of that report in the directory of a reproduction. */
export const defectFile = "defect.md";

/** A defect's report, to be pasted into an issue. */
export function defectMarkdown(report: DefectReport): string {
  const { id, headline, summary, facts, command, measured, steps, finding, excerpt } = report;
  return [
    `# ${finding === undefined ? id : `${id}: ${finding.title}`}`,
    `**${headline}** ${summary}`,
    bullets(facts.map(([name, value]) => `${name}: ${value}`)),
    ...(finding === undefined ? [] : findingParagraphs(finding)),
    "## Reproduce it",
    fenced("sh", [command]),
    bullets(measured),
    ...(excerpt === undefined ? [] : evidence(excerpt)),
    ...(steps.length === 0 ? [] : ["## The schedule", fenced("text", steps)]),
  ]
    .filter((part) => part !== "")
    .join("\n\n")
    .concat("\n");
}

function evidence(excerpt: RunExcerpt): readonly string[] {
  const { on, symptom, timeline, servers } = excerpt;
  return [
    `## One run on ${on}`,
    fenced("text", symptom),
    legendOf(excerpt),
    ...(timeline.length === 0 ? [] : ["### Steps and messages", fenced("text", timelineLines(excerpt))]),
    ...(servers.length === 0
      ? []
      : ["### The disks at the end", markdownTable(diskRows(excerpt)).join("\n")]),
  ];
}

function bullets(lines: readonly string[]): string {
  return lines.map((line) => `- ${line}`).join("\n");
}

/** What a server has logged is data, and must not end the block. */
function fenced(language: string, lines: readonly string[]): string {
  return ["```" + language, ...lines.map((line) => line.replaceAll("```", "'''")), "```"].join("\n");
}
