import { type Event, applicationProcess, nameOfProcess } from "../../../model/index.ts";
import { type Tenure, lastSeenNs, oneLeader, tenuresIn } from "../../../model/recipes/index.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { seconds } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type Overlap, findOverlaps } from "../recipes/index.ts";
import { lastFaultBefore } from "./last-fault.ts";
import type { Observation } from "./likely-elections.ts";

/** A period in the history's time. */
export interface ProbedPeriod {
  readonly fromNs: number;
  readonly toNs: number;
  /** The nodes that led: none, one or two. */
  readonly nodes: readonly string[];
}

/** A single probe shows a moment, and no period. */
function periodOf(tenures: readonly Tenure[]): ProbedPeriod {
  const fromNs = Math.max(...tenures.map(({ begin }) => begin.time));
  const toNs = Math.max(fromNs, Math.min(...tenures.map(lastSeenNs)));
  return { fromNs, toNs, nodes: tenures.map(({ process }) => nameOfProcess(process)) };
}

/**
 * The overlaps that no timing of the probes explains: each node has answered before the other's last probe
 * began. In a quick hand-over, the old leader's last answer can arrive after the new one's first.
 */
function provenOverlaps(tenures: readonly Tenure[]): readonly Overlap[] {
  return [...findOverlaps(tenures)].filter(
    ({ older, newer }) => older.begin.time < lastSeenNs(newer) && newer.begin.time < lastSeenNs(older),
  );
}

/** Who led when, by the probes. */
export function leadershipIn(events: readonly Event[]): {
  readonly [part in "terms" | "overlaps" | "gaps"]: readonly ProbedPeriod[];
} {
  const tenures = tenuresIn(events);
  const terms = tenures.map((tenure) => periodOf([tenure]));
  const end = events.find(({ process, f }) => process === applicationProcess && f === "leaderless");
  const gaps: ProbedPeriod[] = [];
  let ledUntilNs = terms[0]?.toNs ?? Infinity;
  for (const { fromNs, toNs } of end === undefined
    ? terms
    : [...terms, { fromNs: end.time, toNs: end.time }]) {
    if (fromNs > ledUntilNs) gaps.push({ fromNs: ledUntilNs, toNs: fromNs, nodes: [] });
    ledUntilNs = Math.max(ledUntilNs, toNs);
  }
  const overlaps = provenOverlaps(tenures).map(({ older, newer }) => periodOf([older, newer]));
  return { terms, overlaps, gaps };
}

const meaning = "No two nodes lead at the same time.";
const cover = "a second leader";

/** One node at a time leads. A probe sees real effects, so neither a freeze nor an expiry is an excuse. */
export function checkProbedLeaders(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(oneLeader.name, meaning, cover);
  const tenures = tenuresIn(events);
  guarantee.checked(tenures.length);
  guarantee.covered(handOvers(events, tenures));
  for (const { older, newer } of provenOverlaps(tenures)) {
    const { fromNs, toNs, nodes } = periodOf([older, newer]);
    const details = {
      nodes,
      fromNs,
      forMs: (toNs - fromNs) / nsPerMs,
      fault: lastFaultBefore(events, newer.begin),
    };
    const proof = { at: newer.begin, with: [older.begin, older.end, newer.end] };
    guarantee.broken({ kind: "two-leaders", details, ...proof, blame: unknownBlame });
  }
  const verdict = guarantee.verdict("the probes showed one node at a time", "terms");
  const detail = describeSilentProbe(events);
  if (detail === undefined || verdict.verdict === "violated") return verdict;
  return conclude({ name: oneLeader.name, meaning, cover, failure: undecided(detail), detail, covered: 0 });
}

function describeSilentProbe(events: readonly Event[]): string | undefined {
  const unprobed = events.find(({ type, f }) => type === "info" && f === "unprobed");
  if (unprobed === undefined) return undefined;
  return `The probe of ${nameOfProcess(unprobed.process)} never said yes or no. The last one ${String(unprobed.value)}`;
}

/**
 * How often another node took over. A dead leader cannot be a second one. So where cuts or freezes were meant
 * to depose a leader, a change after a kill does not show that they were long enough.
 */
function handOvers(events: readonly Event[], tenures: readonly Tenure[]): number {
  const kills = events.filter(({ f }) => f === "killed");
  const needsLivingLeader = events.some(({ f }) => f === "cut" || f === "frozen");
  return tenures.slice(1).filter(({ process, begin }, at) => {
    const old = tenures[at]!;
    const wasKilled = kills.some(
      (kill) => kill.process === old.process && kill.time >= lastSeenNs(old) && kill.time <= begin.time,
    );
    return process !== old.process && !(wasKilled && needsLivingLeader);
  }).length;
}

/** The probes show a leader after the last fault. */
export function checkLeaderReturns(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("SomebodyWillLead");
  const end = events.find(
    ({ process, f }) => process === applicationProcess && ["led", "leaderless"].includes(f),
  );
  // The node whose probe says nothing may be the leader.
  const silentProbe = end?.f === "leaderless" ? describeSilentProbe(events) : undefined;
  if (silentProbe !== undefined) guarantee.notChecked(silentProbe);
  else if (end !== undefined) guarantee.checked();
  if (end?.f === "leaderless" && silentProbe === undefined)
    guarantee.broken({
      kind: "no-leader",
      details: { waitedMs: Number(end.value) },
      at: end,
      blame: unknownBlame,
    });
  return guarantee.verdict("a node leads after the faults", "wait");
}

const rowsMax = 200;
const namesMax = 12;

/** Who led when, each overlap, and the times without a leader. */
export function observeLeaders(events: readonly Event[]): readonly Observation[] {
  const { terms, overlaps, gaps } = leadershipIn(events);
  if (terms.length === 0) return [];
  const lengthOf = ({ fromNs, toNs }: ProbedPeriod): string => seconds((toNs - fromNs) / nsPerMs);
  const [longest] = gaps.toSorted((a, b) => b.toNs - b.fromNs - (a.toNs - a.fromNs));
  const order = terms.flatMap(({ nodes }) => nodes).filter((name, at, all) => name !== all[at - 1]);
  const sentences = [
    `${order.slice(0, namesMax).join(", then ")}${order.length > namesMax ? " and others" : ""} led.`,
    longest === undefined
      ? "There was always a leader."
      : `The longest time without a leader was ${lengthOf(longest)}, from ${seconds(longest.fromNs / nsPerMs)} on.`,
  ];
  const inSeconds = (ns: number): number => Math.round(ns / 1e8) / 10;
  const rows = [...overlaps, ...terms, ...gaps]
    .slice(0, rowsMax)
    .sort((a, b) => a.fromNs - b.fromNs || a.nodes.length - b.nodes.length)
    .map(({ fromNs, toNs, nodes }) => [nodes.join(" and ") || "nobody", inSeconds(fromNs), inSeconds(toNs)]);
  return [{ name: "leaders", summary: sentences.join(" "), columns: ["who led", "from s", "to s"], rows }];
}
