import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { checkList, sources } from "./check-list.ts";
import { notice } from "./reference.ts";
import { repository } from "../sessions.ts";
import { toleranceList } from "./tolerances/index.ts";

/** The ways in which code declares the name of a check and its meaning. */
const declarations = [
  /(?:GuaranteeCheck|verdictFromFindings)\(\s*"([\w-]+)",\s*"(.*?)"/g,
  /\bname(?::| =) "([\w-]+)"[,;](?:\n.*){0,3}?\s*meaning(?::| =)\s*"(.*?)"/g,
  /"?([\w-]+)"?: \{\s*meaning: "(.*?)"/g,
  /(?<=const logChecks = \{[^}]*\n +)"?([\w-]+)"?:\s*"(.*?)"/g,
];

/**
 * The meaning of each check that the product declares. If several files declare one name, the
 * shortest path counts.
 */
export function declaredChecks(): ReadonlyMap<string, string> {
  const files = ["checkers", "harness"]
    .flatMap((folder) =>
      readdirSync(join(repository, folder), { recursive: true, encoding: "utf8" }).map((name) =>
        join(folder, name),
      ),
    )
    .filter((file) => file.endsWith(".ts") && !/\.(?:test|bench)\.|\/(?:testing|exploration)\//.test(file))
    .toSorted((a, b) => b.length - a.length || a.localeCompare(b));
  const checks = new Map<string, string>();
  for (const file of [...files, "model/recipes/guarantees.ts"]) {
    const code = readFileSync(join(repository, file), "utf8");
    for (const pattern of declarations)
      for (const [, name, meaning] of code.matchAll(pattern)) checks.set(name!, meaning!);
  }
  return checks;
}

/** docs/reference/checks.md */
export function checksPage(): string {
  const checks = declaredChecks();
  const lines = [
    "# Checks",
    "",
    notice("the checkers' code and `harness/testing/documents/reference/check-list.ts`"),
    "",
    "These are the checks of `run`, `check`, `replay` and `diagnose`. [Reading a report](../reports.md) explains their verdicts.",
    "A model has its own properties, which the page of its exploration lists. `reproduce` names its verdicts after the defect or the release.",
  ];
  for (const [heading, rows] of Object.entries(checkList)) {
    lines.push(
      "",
      `## ${heading}`,
      "",
      "| check | guarantee | source | evidence |",
      "| --- | --- | --- | --- |",
    );
    for (const [names, source, evidence] of rows) {
      for (const name of names.split(" ")) {
        const meaning = checks.get(name)!;
        lines.push(`| \`${name}\` | ${meaning} | ${sources[source]} | ${evidence} |`);
      }
    }
  }
  return `${[...lines, ...toleranceLines()].join("\n")}\n`;
}

function toleranceLines(): readonly string[] {
  const lines = [
    "",
    "## Tolerances",
    "",
    "A correct system can look suspicious, so the checks forgive the following. A real fault within one of these bounds can pass.",
    "A verdict counts each use under `tolerated`, which `--verbose`, `--json` and the page show.",
    "A verdict also counts the cases that it has skipped, or checked only in part, because evidence is missing.",
  ];
  for (const [heading, rows] of Object.entries(toleranceList)) {
    lines.push("", `### ${heading}`, "", "| tolerated | by | reason | bound |", "| --- | --- | --- | --- |");
    for (const [name, { checks, reason, bound }] of Object.entries(rows))
      lines.push(`| ${name} | \`${checks.replaceAll(" ", "`, `")}\` | ${reason} | ${bound} |`);
  }
  return lines;
}
