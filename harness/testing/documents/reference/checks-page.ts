import { checkGroups, sources, toleranceGroups } from "../../../../checkers/index.ts";
import { notice } from "./reference.ts";

/** docs/reference/checks.md */
export function checksPage(): string {
  const lines = [
    "# Checks",
    "",
    notice("the table in `checkers/verdicts/checks`"),
    "",
    "These are the checks of `run`, `check`, `replay` and `diagnose`. [Reading a report](../reports.md) explains their verdicts.",
    "A model has its own properties, which the page of its exploration lists. `reproduce` names its verdicts after the defect or the release.",
    "",
    "A check runs if it has its _evidence_, and is listed as not checked otherwise. Its _cover condition_ is the situation in which it could have failed.",
    "If that never occurred, the check is not exercised.",
  ];
  for (const [heading, rows] of Object.entries(checkGroups)) {
    lines.push(
      "",
      `## ${heading}`,
      "",
      "| check | guarantee | source | evidence | cover condition |",
      "| --- | --- | --- | --- | --- |",
    );
    for (const [name, { meaning, source, evidence, cover }] of Object.entries(rows))
      lines.push(`| \`${name}\` | ${meaning} | ${sources[source]} | ${evidence} | ${cover} |`);
  }
  return `${[...lines, ...toleranceLines()].join("\n")}\n`;
}

function toleranceLines(): readonly string[] {
  const lines = [
    "",
    "## Tolerances",
    "",
    "A correct system can look suspicious, so the checks forgive the following. A real fault within one of these bounds can pass.",
    "A pass names the tolerances that it has used. `--verbose`, `--json` and the page count each use.",
    "A verdict also counts the cases that it has skipped, or checked only in part, because evidence is missing.",
    "If it has skipped more than 10 cases, and those are most of all cases or most of one server's, it is `unknown`.",
    "A case that needs a tolerance marked with † counts as skipped for that.",
  ];
  for (const [heading, rows] of Object.entries(toleranceGroups)) {
    lines.push("", `### ${heading}`, "", "| tolerated | by | reason | bound |", "| --- | --- | --- | --- |");
    for (const [name, { checks, reason, bound, isExcuse }] of Object.entries(rows))
      lines.push(
        `| ${name}${isExcuse ? " †" : ""} | \`${checks.replaceAll(" ", "`, `")}\` | ${reason} | ${bound} |`,
      );
  }
  return lines;
}
