import type { Event, Json, Blame, Finding, Zxid } from "../../model/index.ts";
import { countOf, formatCount } from "../../model/plural.ts";
import { blameAll } from "./blame.ts";
import { omitUndefined, sumBy } from "../support/collections.ts";
import { type Doubt, describeDoubt, describeBriefly, type RuleReport } from "./sentences/index.ts";
import { type Tolerance, ToleranceTally, isExcuse } from "./tolerances/index.ts";
import type { Verdict, Violation } from "./verdict.ts";
import { EventReference } from "./recorded-events.ts";
import { initialZxid } from "../support/zxids.ts";
import { CaseTally } from "./case-tally.ts";
import { type Failure, conclude } from "./conclude.ts";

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
 * Collects the cases of one guarantee and the observations that break it, and concludes the verdict. The
 * first case that fits decides:
 *
 *     an observation without a doubt                         violated
 *     an observation with a doubt                            unknown
 *     most cases of some server were skipped or forgiven     unknown
 *     the cover condition was never met                      not exercised
 *     otherwise                                              holds
 */
export class GuaranteeCheck {
  readonly name: string;
  /** What the guarantee says, in one sentence. */
  readonly meaning: string;
  readonly #cover: string | undefined;
  #checkedCount = 0;
  #coveredCount: number | undefined;
  readonly #observations: BrokenGuarantee[] = [];
  readonly #counts: { [name: string]: number } = {};
  /** By reason. */
  readonly #notChecked = new Map<string, number>();
  readonly #tolerated = new ToleranceTally();
  readonly #cases = new CaseTally();

  /** `cover` names the situation in which the guarantee could break, such as "a second client". */
  constructor(name: string, meaning: string, cover?: string) {
    this.meaning = meaning;
    this.name = name;
    this.#cover = cover;
  }

  /** Counts cases that were checked, and the server that has answered them. */
  checked(times = 1, server?: string): void {
    this.#checkedCount += times;
    this.#cases.add(times, server);
  }

  /** States how often the cover condition was met. Without this call, every checked case meets it. */
  covered(times: number): void {
    this.#coveredCount = times;
  }

  /** Notes a case that could not be checked because the history lacks information. */
  notChecked(why: string, times = 1, server?: string): void {
    if (times === 0) return;
    this.#notChecked.set(why, (this.#notChecked.get(why) ?? 0) + times);
    this.#cases.add(times, server);
    this.#cases.mark("skipped", why, times, server);
  }

  /** Notes something suspicious that is forgiven. This counts no case, so call `checked` as well. */
  tolerate(tolerance: Tolerance, times = 1, server?: string): void {
    this.#tolerated.add(tolerance, times);
    if (isExcuse(tolerance))
      this.#cases.mark("forgiven", `they were forgiven as ${tolerance}`, times, server);
  }

  /** Notes a case that is forgiven in place of being checked. */
  excuse(tolerance: Tolerance, server: string | undefined, why: string): void {
    this.#tolerated.add(tolerance);
    this.#cases.add(1, server);
    this.#cases.mark("forgiven", why, 1, server);
  }

  /** Adds to a statistic in the verdict's `counts`. */
  count(name: string, by = 1): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + by;
  }

  /**
   * Adds an observation that breaks the guarantee. This counts no case, so call `checked` as well. A check of
   * your own gives `{ kind: "other", details: { text: "what is wrong" }, at: event }`.
   */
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

    const seen = `${what}: ${countOf(this.#checkedCount, unit)}${extent}`;
    const leftOut = `${countOf(skipped, unit)} could not be checked: ${[...this.#notChecked.keys()].join("; or ")}`;
    return conclude({
      name: this.name,
      meaning: this.meaning,
      cover: this.#cover ?? `an operation that exercises "${what}"`,
      failure: failureFrom(violations) ?? failureFrom(doubtfulObservations),
      detail: skipped > 0 ? `${seen}; ${leftOut}` : seen,
      covered: Math.min(this.#coveredCount ?? Infinity, this.#checkedCount),
      shares: this.#cases.shares(unit),
      findings: observations.map(toFinding),
      coverage: { examined: this.#checkedCount, skipped },
      ...this.#tolerated.field,
      counts,
      ...(evidence !== undefined && { evidence }),
    });
  }
}

/** Observations are in the order of the history. One without an event comes last. */
function positionOf({ at }: BrokenGuarantee): number {
  return at?.index ?? Number.MAX_SAFE_INTEGER;
}

/** What the first of some observations means for the guarantee; undefined if there are none. */
export function failureFrom([first, ...otherObservations]: readonly BrokenGuarantee[]): Failure | undefined {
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
