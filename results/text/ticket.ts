import { describeIssue } from "../../checkers/known-issues.ts";
import type { Verdict } from "../../checkers/verdict.ts";
import { type Event, formatZxid } from "../../model/index.ts";
import type { Manifest } from "../store/manifest.ts";
import { brief, result } from "./event-text.ts";
import { gravest, headlineOf } from "./headline.ts";

/** The number of a violation's events in a ticket. */
const quotedMax = 8;

/** The result of a run as plain text, for a ticket. */
export function ticketOf(title: string, { verdicts, parameters, seed }: Manifest): string {
  const worst = gravest(verdicts);
  const others = verdicts.filter((verdict) => verdict !== worst && verdict.verdict !== "holds");
  const command = typeof parameters["command"] === "string" ? parameters["command"] : undefined;
  return [
    // An entry judged from several runs has no seed of its own.
    parameters["runs"] === undefined ? `${title}, seed ${seed}` : title,
    "",
    headlineOf(verdicts),
    ...(worst?.meaning === undefined || worst.verdict === "holds" ? [] : [`Expected: ${worst.meaning}`]),
    ...(worst?.issues ?? []).map((issue) => `Known as ${describeIssue(issue)}`),
    ...evidenceOf(worst),
    ...(others.length === 0
      ? []
      : ["", "Also:", ...others.map(({ name, verdict, detail }) => `- ${name} (${verdict}): ${detail}`)]),
    ...(command === undefined ? [] : ["", `Reproduce: ${command}`]),
  ].join("\n");
}

/** The events of a violation as lines of text. */
export function evidenceOf(verdict: Verdict | undefined): readonly string[] {
  const events = verdict?.violation?.events ?? [];
  if (events.length === 0) return [];
  return ["", "Evidence:", ...events.slice(0, quotedMax).map(lineOf)];
}

function lineOf(event: Event): string {
  const { index, time, process, type, f, value, server, zxid, error } = event;
  const more = [error, server, zxid === undefined ? undefined : `zxid ${formatZxid(zxid)}`].filter(
    (part) => part !== undefined,
  );
  const what = type === "ok" ? result(value) : brief(value);
  return `  ${(time / 1e9).toFixed(3)} s  process ${process}  ${type} ${f} ${what}  ${more.join(", ")}  [event ${index}]`;
}
