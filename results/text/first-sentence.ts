import {
  describeIncident,
  incidentsOf,
  isAboutNodes,
  isBareVerdict,
} from "../../checkers/verdicts/incidents/index.ts";
import { beginsWithNode } from "../../checkers/verdicts/sentences/index.ts";
import { type Verdict, fromTheWorst } from "../../checkers/verdicts/verdict.ts";
import { isRecord } from "../../model/json.ts";
import { inWords } from "../../model/plural.ts";
import type { RunManifest } from "../store/manifest.ts";
import { describeScope, describeSpared, endedEarly } from "./run-words.ts";

/** One sentence that says what happened, for the head of a page or a ticket. It names the first incident. */
export function headlineOf(verdicts: readonly Verdict[]): string {
  const [incident] = incidentsOf(verdicts);
  if (incident !== undefined) {
    const finding = incident.evidence[0]!;
    // Such a sentence is any check's, and may begin with a client's name.
    if (finding.details?.["load"] !== undefined) return `Under the load, ${incident.summary}.`;
    if (isAboutNodes(incident))
      return `${beginsWithNode(finding) ? incident.summary : capitalized(incident.summary)}.`;
    const seen = isBareVerdict(incident) ? incident.summary : `${describeIncident(incident)}.`;
    if (incident.verdict === "violated") return isBareVerdict(incident) ? seen : capitalized(seen);
    return `The servers showed ${isBareVerdict(incident) ? "a known defect:" : "the known defect"} ${seen}`;
  }
  const [worst] = fromTheWorst(verdicts);
  if (worst === undefined) return "Nothing has been checked yet.";
  switch (worst.verdict) {
    case "violated":
    case "known-defect":
      return worst.violation?.summary ?? worst.detail;
    case "unknown":
      return `Inconclusive${worst.name === "run-coverage" ? "" : ` (${worst.name})`}: ${worst.brief ?? worst.detail}`;
    case "holds": {
      const tested = verdicts.filter(({ vacuous }) => vacuous !== true).length;
      if (tested === 0) return "No property was exercised.";
      if (tested === 1) return "The one property that this run exercised holds.";
      return `All ${tested} properties that this run exercised hold.`;
    }
  }
}

/** The same for a run, whose pass may say less than it seems to. */
export function runHeadline(manifest: RunManifest): string {
  const isShortPass = manifest.outcome === "holds" && manifest.status === "interrupted";
  const limits = [
    isShortPass ? `it ${endedEarly}` : undefined,
    describeScope(manifest),
    describeSpared(manifest),
  ].filter(Boolean);
  const headline = headlineOf(manifest.verdicts);
  return limits.length === 0 ? headline : `${headline} But ${limits.join(", and ")}.`;
}

/**
 * One sentence that says what an exploration found. If it shows a witness, its only verdict is about that.
 */
export function explorationHeadline(verdicts: readonly Verdict[], showsWitness: boolean = false): string {
  const [worst] = fromTheWorst(verdicts);
  if (showsWitness && worst !== undefined)
    return `This path shows ${worst.name}. ${worst.meaning ?? ""}`.trim();
  const tested = verdicts.filter(({ vacuous }) => vacuous !== true).length;
  if (worst?.verdict === "holds" && tested > 0) {
    return `${tested === 1 ? "The only tested property holds" : `All ${tested} tested properties hold`} within these bounds${describeSmallerBounds(verdicts)}.`;
  }
  const expected = worst?.verdict === "violated" ? worst.meaning : undefined;
  return expected === undefined ? headlineOf(verdicts) : `${headlineOf(verdicts)}. Expected: ${expected}`;
}

/** Whether a model's property holds only within smaller bounds than the user gave, which had too many states. */
export function isWithinSmallerBounds({ evidence }: Verdict): boolean {
  return isRecord(evidence) && "smallerBounds" in evidence;
}

/** What follows "within these bounds"; empty if all properties were checked there. */
export function describeSmallerBounds(verdicts: readonly Verdict[]): string {
  const names = verdicts.filter(isWithinSmallerBounds).map(({ name }) => name);
  return names.length === 0 ? "" : `, but ${inWords(names)} only within smaller ones`;
}

function capitalized(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}
