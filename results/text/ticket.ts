import { describeIssue } from "../../checkers/known-issues.ts";
import { groupByCause } from "../../checkers/same-cause.ts";
import type { Verdict } from "../../checkers/verdict.ts";
import type { Manifest } from "../store/manifest.ts";
import { formatEvent } from "./event-text.ts";
import { gravest, headlineOf } from "./headline.ts";

/** The number of a violation's events in a ticket. */
const quotedMax = 8;

/** The result of a run as plain text, for a ticket. */
export function ticketOf(title: string, manifest: Manifest): string {
  const { verdicts, command } = manifest;
  const worst = gravest(verdicts);
  const others = groupByCause(verdicts).groups.filter(
    ({ root }) => root !== worst && root.verdict !== "holds",
  );
  const caused = verdicts.filter(
    ({ sameCauseAs }) => sameCauseAs !== undefined && sameCauseAs === worst?.name,
  );
  return [
    manifest.kind === "run" ? `${title}, seed ${manifest.seed}` : title,
    "",
    headlineOf(verdicts),
    ...(worst?.meaning === undefined || worst.verdict === "holds" ? [] : [`Expected: ${worst.meaning}`]),
    ...(worst?.issues ?? []).map((issue) => `Known as ${describeIssue(issue)}`),
    ...(worst?.resembles ?? []).map((issue) => `Resembles ${describeIssue(issue)}`),
    ...(caused.length === 0 ? [] : [`The same cause violates ${caused.map(({ name }) => name).join(", ")}.`]),
    ...evidenceOf(worst),
    ...(others.length === 0
      ? []
      : [
          "",
          "Also:",
          ...others.map(({ root: { name, verdict, detail } }) => `- ${name} (${verdict}): ${detail}`),
        ]),
    ...(command === null ? [] : ["", `Reproduce: ${command}`]),
  ].join("\n");
}

/** The events of a violation as lines of text. */
export function evidenceOf(verdict: Verdict | undefined): readonly string[] {
  const events = verdict?.violation?.events ?? [];
  if (events.length === 0) return [];
  return ["", "Evidence:", ...events.slice(0, quotedMax).map((event) => `  ${formatEvent(event)}`)];
}
