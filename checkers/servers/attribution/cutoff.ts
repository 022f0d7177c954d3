import { type Finding, plural } from "../../../model/index.ts";
import { ListedEvents } from "../../verdicts/recorded-events.ts";
import { endOfTime } from "../../support/time-units.ts";
import type { Verdict, checkedToEnd } from "../../verdicts/verdict.ts";
import type { Facts } from "./facts.ts";
import type { Sighting } from "./symptoms.ts";
import { declared } from "../../verdicts/checks/index.ts";

/**
 * The first harmful defect of a run. From its trigger on, the servers may have wrong data, so a later finding
 * may be its consequence or a new bug. Nothing tries to tell which: that finding is not checked.
 */
export class Cutoff {
  readonly #first: Sighting;
  /** The first finding of each kind that shows this sighting. */
  readonly #symptoms: ReadonlySet<Finding>;
  readonly #facts: Facts;

  /** Undefined if no sighting is harmful. */
  static find(sightings: readonly Sighting[], facts: Facts): Cutoff | undefined {
    const harmful = sightings.filter(isHarmful).sort(byOnset);
    return harmful.length === 0 ? undefined : new Cutoff(harmful, facts);
  }

  private constructor(sightings: readonly Sighting[], facts: Facts) {
    const first = sightings[0]!;
    const ofTrigger = sightings.filter(
      ({ defect, trigger }) => defect === first.defect && trigger === first.trigger,
    );
    const byKind = new Map(ofTrigger.reverse().map(({ symptom }) => [symptom.kind, symptom]));
    this.#first = first;
    this.#symptoms = new Set(byKind.values());
    this.#facts = facts;
  }

  /** True if any of the finding's evidence is from after the trigger. The disks are read at the end. */
  hides(finding: Finding): boolean {
    const { severity, timeNs = endOfTime, events } = finding;
    if (severity === "warning" || this.#symptoms.has(finding)) return false;
    const lastNs = events.length === 0 ? timeNs : new ListedEvents(this.#facts.events).timeAt(events.at(-1)!);
    return Math.max(timeNs, lastNs) >= onsetOf(this.#first);
  }

  /** Keeps the run from passing, even if known defects are only reported. */
  verdict(findings: readonly Finding[]): Verdict & { readonly name: typeof checkedToEnd } {
    const { id, patch } = this.#first.defect;
    const onsetNs = onsetOf(this.#first);
    const count = findings.filter((finding) => this.hides(finding)).length;
    const when = onsetNs > 0 ? ` at ${(onsetNs / 1e9).toFixed(1)} s` : "";
    const remedy = this.#facts.unpatchable.includes(id)
      ? " Its patch does not fit these servers."
      : " With --patches all, the servers get a patch for it.";
    const advice = patch === undefined ? "" : remedy;
    return {
      name: "checked-to-end",
      meaning: declared("checked-to-end").meaning,
      verdict: "unknown",
      detail: `What follows ${id}${when} is not checked (${plural(count, "finding")}).${advice}`,
    };
  }
}

/** After these, all servers still have the same, complete data. */
const mildImpacts: ReadonlySet<string> = new Set(["none", "wrong outcome"]);

function isHarmful({ defect, symptom, trigger }: Sighting): boolean {
  if (symptom.severity === "warning" || trigger?.isInCopy === true) return false;
  return defect.harmless === undefined && !mildImpacts.has(defect.impact);
}

/** 0 if the evidence does not say when it began. */
function onsetOf({ trigger, symptom }: Sighting): number {
  return Math.max(0, trigger?.timeNs ?? symptom.timeNs ?? 0);
}

function byOnset(one: Sighting, other: Sighting): number {
  const difference = (field: "timeNs" | "zxid"): number =>
    (one.symptom[field] ?? 0) - (other.symptom[field] ?? 0);
  return onsetOf(one) - onsetOf(other) || difference("timeNs") || difference("zxid");
}
