import type { Event, Json, Blame, Finding, Zxid } from "../../model/index.ts";
import { formatCount } from "../../model/plural.ts";
import { blameAll } from "./blame.ts";
import { omitUndefined, sumBy } from "../support/collections.ts";
import { type Doubt, describeDoubt, describeBriefly, type RuleReport } from "./sentences/index.ts";
import { type Tolerance, ToleranceTally } from "./tolerances.ts";
import type { Verdict, Violation } from "./verdict.ts";
import { EventReference } from "./recorded-events.ts";
import { initialZxid } from "../support/zxids.ts";

/** An event, or a reference to it. */
export type EventOrReference = Event | EventReference;

/** An observation that breaks a guarantee. */
export type BrokenGuarantee = RuleReport & {
  /** The event that cannot be explained. Absent if no event of the history shows the violation. */
  readonly at?: EventOrReference | undefined;
  /** The other events that prove it. */
  readonly with?: readonly (EventOrReference | undefined)[];
  /** By default, the server of `at`. */
  readonly blame?: Blame | undefined;
  /** The znode that it is about. */
  readonly path?: string | undefined;
  /** By default, the zxid of `at`. */
  readonly zxid?: Zxid | undefined;
  /** By default, the session of `at`. */
  readonly session?: string;
  /** The reason why there may be an explanation after all. With it, the finding is undecided. */
  readonly doubt?: Doubt | undefined;
};

/**
 * Collects the observations that break one guarantee, and makes the verdict. The first case that fits
 * decides:
 *
 *     an observation without a doubt   violated
 *     an observation with a doubt      unknown
 *     a case was checked               holds
 *     a case could not be checked      unknown
 *     there was no case                holds, but is vacuous
 */
export class GuaranteeCheck {
  readonly name: string;
  /** What the guarantee says, in one sentence. */
  readonly meaning: string;
  #checkedCount = 0;
  readonly #observations: BrokenGuarantee[] = [];
  readonly #counts: { [name: string]: number } = {};
  /** By reason. */
  readonly #notChecked = new Map<string, number>();
  readonly #tolerated = new ToleranceTally();

  constructor(name: string, meaning: string) {
    this.meaning = meaning;
    this.name = name;
  }

  /** Counts cases that exercised the guarantee. */
  checked(times = 1): void {
    this.#checkedCount += times;
  }

  /** Notes a case that could not be checked because the history lacks information. */
  notChecked(why: string, times = 1): void {
    if (times > 0) this.#notChecked.set(why, (this.#notChecked.get(why) ?? 0) + times);
  }

  /** Notes something suspicious that is forgiven. This counts no case. */
  tolerate(tolerance: Tolerance, times = 1): void {
    this.#tolerated.add(tolerance, times);
  }

  /** Adds to a statistic in the verdict's `counts`. */
  count(name: string, by = 1): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + by;
  }

  /** Adds an observation that breaks the guarantee. This counts no case, so call `checked` as well. */
  broken(observation: BrokenGuarantee): void {
    this.#observations.push(observation);
  }

  /**
   * The verdict. `what` names what was checked, for example "reads show the tree at their zxid", and `unit`
   * names the cases, for example "reads". `extent` follows their count.
   */
  verdict(what: string, unit: string, evidence?: Json, extent: string = ""): Verdict {
    const observations = this.#observations.toSorted((a, b) => positionOf(a) - positionOf(b));
    const violations = observations.filter(({ doubt }) => doubt === undefined);
    const doubtfulObservations = observations.filter(({ doubt }) => doubt !== undefined);
    const skipped = sumBy(this.#notChecked.values(), (count) => count);

    const counts: { [name: string]: number } = {
      checked: this.#checkedCount,
      violations: violations.length,
      ...this.#counts,
    };
    if (doubtfulObservations.length > 0) counts["undecided"] = doubtfulObservations.length;
    if (skipped > 0) counts["not checked"] = skipped;

    const conclusion =
      conclusionFrom(violations) ??
      conclusionFrom(doubtfulObservations) ??
      this.#withoutFindings(what, unit, extent, skipped);
    const verdict = {
      name: this.name,
      meaning: this.meaning,
      ...conclusion,
      findings: observations.map(toFinding),
      coverage: { examined: this.#checkedCount, skipped },
      ...this.#tolerated.field,
      counts,
    };
    return evidence === undefined ? verdict : { ...verdict, evidence };
  }

  #withoutFindings(what: string, unit: string, extent: string, skipped: number): Conclusion {
    const leftOut = `${formatCount(skipped)} ${unit} could not be checked: ${[...this.#notChecked.keys()].join("; or ")}`;
    if (this.#checkedCount > 0) {
      const detail = `${what}: ${formatCount(this.#checkedCount)} ${unit}${extent}`;
      return { verdict: "holds", detail: skipped > 0 ? `${detail}; ${leftOut}` : detail };
    }
    if (skipped > 0) return { verdict: "unknown", detail: leftOut };

    const detail = `the history has no operation that exercises "${what}"`;
    return { verdict: "holds", vacuous: true, detail };
  }
}

/** Observations are in the order of the history. One without an event comes last. */
function positionOf({ at }: BrokenGuarantee): number {
  return at?.index ?? Number.MAX_SAFE_INTEGER;
}

type Conclusion = Pick<Verdict, "verdict" | "detail" | "vacuous" | "violation">;

/** What the first of some observations means for the guarantee; undefined if there are none. */
function conclusionFrom([first, ...otherObservations]: readonly BrokenGuarantee[]): Conclusion | undefined {
  if (first === undefined) return undefined;
  const summary = describeBriefly(first);
  const detail =
    otherObservations.length === 0
      ? summary
      : `${summary} (and ${formatCount(otherObservations.length)} more like it)`;
  if (first.doubt === undefined) return { verdict: "violated", detail, violation: toViolation(first) };
  const clauses = [detail, describeDoubt(first.doubt)];
  // The user must act on a hindrance, so it comes first. A terminal cuts off the end of a long detail.
  if (typeof first.doubt === "object" && "hindrance" in first.doubt) clauses.reverse();
  return { verdict: "unknown", detail: clauses.join("; ") };
}

/** An observation as a finding. The unexplained event supplies the fields that the observation leaves out. */
export function toFinding(observation: BrokenGuarantee): Finding {
  const event = observation.at && eventOf(observation.at);
  const { kind, details, doubt, path } = observation;
  const zxid = observation.zxid ?? event?.zxid ?? initialZxid;
  return omitUndefined({
    kind,
    severity: doubt === undefined ? "violation" : "undecided",
    blame: observation.blame ?? blameAll([event?.server]),
    timeNs: event?.time,
    zxid: zxid > initialZxid ? zxid : undefined,
    // An operation without a path, such as a multi, has the empty one.
    path: path === "" ? undefined : path,
    session: observation.session ?? event?.session,
    events: involvedEvents(observation).map(({ index }) => index),
    details: doubt === undefined ? details : { ...details, doubt },
  });
}

/** An observation with its events, as reports show it. */
export function toViolation(observation: BrokenGuarantee): Violation {
  const { at } = observation;
  const violation = {
    summary: describeBriefly(observation),
    isInDetail: true,
    events: involvedEvents(observation).map(eventOf),
  };
  return at === undefined ? violation : { ...violation, earliest: eventOf(at) };
}

function eventOf(witness: EventOrReference): Event {
  return witness instanceof EventReference ? witness.read() : witness;
}

/** The events of an observation, each once, in the order of the history. */
function involvedEvents({ at, with: others = [] }: BrokenGuarantee): EventOrReference[] {
  const all = new Map<number, EventOrReference>();
  for (const event of [at, ...others]) if (event !== undefined) all.set(event.index, event);
  return [...all.values()].sort((a, b) => a.index - b.index);
}
