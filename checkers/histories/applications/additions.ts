import { EventTable, type Event, nameOfProcess, pairOperations, plural } from "../../../model/index.ts";
import { isClientProcess, isSettling, nodesOfClients } from "../../../model/recipes/index.ts";
import { counter, setOfValues } from "../../../model/sequential/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { LastFault } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { linearizableTable } from "../linearizability/index.ts";
import { type AppliedFault, appliedFaults, lastOf } from "./last-fault.ts";

/*
 * A set and a counter that only grow, after Jepsen's checkers `set-full` and `counter`. The last read of each
 * client after the faults is *final*, and must show every addition that was acknowledged before it began. An
 * earlier read may lag, unless the user asks for more.
 */

/** A current read shows each acknowledged addition. A linearizable one also shows what earlier reads have shown. */
export type ReadsPromise = "eventual" | "current" | "linearizable";

const searchMs = 60_000;

interface Answered {
  readonly invocation: Event;
  readonly completion: Event;
}

interface Additions {
  readonly own: readonly Event[];
  /** The invocations of those that did not fail. */
  readonly attempts: readonly Event[];
  /** In the order of their completions. */
  readonly acknowledged: readonly Answered[];
  readonly reads: readonly Answered[];
  readonly finals: ReadonlySet<Answered>;
  readonly faults: readonly AppliedFault[];
  /** The node that has answered, or else the client. */
  nameOf(this: void, event: Event): string;
}

function additionsIn(events: readonly Event[]): Additions {
  const own = events.filter(({ process, f }) => isClientProcess(process) && (f === "add" || f === "read"));
  const operations = pairOperations(own);
  const answered = (name: string): readonly Answered[] =>
    operations
      .flatMap(({ f, invocation, completion }) =>
        f === name && completion?.type === "ok" ? { invocation, completion } : [],
      )
      .sort((a, b) => a.completion.index - b.completion.index);
  const reads = answered("read");
  const settlingAt = events.find((event) => isSettling(event, "settling"))?.index ?? Infinity;
  const late = reads.filter(({ invocation }) => invocation.index > settlingAt);
  const nodes = nodesOfClients(events);
  return {
    own,
    attempts: operations
      .filter(({ f, completion }) => f === "add" && completion?.type !== "fail")
      .map(({ invocation }) => invocation),
    acknowledged: answered("add"),
    reads,
    finals: new Set(new Map(late.map((read) => [read.invocation.process, read])).values()),
    faults: appliedFaults(events),
    nameOf: ({ process }) => nodes.get(process) ?? nameOfProcess(process),
  };
}

/** How many of these items come before an event. `indexOf` must increase. O(log n). */
function countBefore<Item>(
  items: readonly Item[],
  indexOf: (item: Item) => number,
  { index }: Event,
): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (indexOf(items[middle]!) < index) low = middle + 1;
    else high = middle;
  }
  return low;
}

function countDue({ acknowledged }: Additions, { invocation }: Answered): number {
  return countBefore(acknowledged, ({ completion }) => completion.index, invocation);
}

/** `add n`, each number once, and `read` -> all elements. Linear in the reads times the elements. */
export function checkSet(events: readonly Event[], promise: ReadsPromise): readonly Verdict[] {
  const additions = additionsIn(events);
  const { reads, finals } = additions;
  const elements = beginCheck("set-elements");
  elements.checked(Math.max(0, ...Array.from(finals, (read) => countDue(additions, read))));
  const lost = new Map(
    [...finals].flatMap((read) => missedBy(read, additions).map((add) => [add, read] as const)),
  );
  for (const finding of [...lostElements(lost, additions), ...unexpectedElements(additions)])
    elements.broken(finding);

  // A lost element does not also make every later read stale.
  const stale = reads.flatMap((read) => {
    const add = missedBy(read, additions).find((each) => !lost.has(each));
    return add === undefined ? [] : staleRead(read, add, additions);
  });
  const what = "the final reads show every acknowledged element";
  const verdict = verdictOf(elements, what, "elements", promise === "eventual" ? stale.length : 0);
  if (promise === "eventual") return [verdict];

  const current = beginCheck("current-reads");
  current.checked(reads.filter((read) => countDue(additions, read) > 0).length);
  for (const finding of stale) current.broken(finding);
  const verdicts = [
    verdict,
    current.verdict("no read misses an element that was acknowledged before", "reads"),
  ];
  // The search would only find the same again, and say less about it.
  if (promise === "current" || verdicts.some((each) => each.verdict === "violated")) return verdicts;
  return [...verdicts, checkOrder(additions)];
}

/** The search explains an element that comes and goes with whole sets, so that case has its own finding. */
function checkOrder({ own, reads, faults, nameOf }: Additions): Verdict {
  const order = beginCheck("linearizable");
  /** In the order of the completions. */
  const firstReads = new Map<unknown, Event>();
  for (const read of reads) {
    const { invocation, completion: at } = read;
    const shown = new Set(elementsOf(read));
    const [element, first] = firstReads.entries().find(([each]) => !shown.has(each)) ?? [];
    if (first !== undefined && first.index < invocation.index) {
      const fault = lastOf(faults, at.time);
      const details = { element: Number(element), witness: nameOf(first), reader: nameOf(at), fault };
      order.broken({ kind: "vanished-element", details, at, with: [first, invocation], blame: unknownBlame });
    }
    for (const each of shown) if (!firstReads.has(each)) firstReads.set(each, at);
  }
  const verdict = order.verdict("no read lacks an element of an earlier read", "reads");
  return verdict.verdict === "violated"
    ? verdict
    : linearizableTable(EventTable.of(own), setOfValues(), { timeMs: searchMs });
}

function elementsOf({ completion: { value } }: Answered): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The additions that were acknowledged before a read began, and that it lacks. */
function missedBy(read: Answered, additions: Additions): readonly Answered[] {
  const shown = new Set(elementsOf(read));
  return additions.acknowledged
    .slice(0, countDue(additions, read))
    .filter(({ invocation }) => !shown.has(invocation.value));
}

/** `lost` has each addition with a final read that lacks it. A finding has the time of its acknowledgement. */
function lostElements(
  lost: ReadonlyMap<Answered, Answered>,
  { reads, finals, faults, nameOf }: Additions,
): readonly BrokenGuarantee[] {
  const sightings = new Map<unknown, { readonly nodes: Set<string>; lastNs: number }>(
    Array.from(lost.keys(), ({ invocation, completion }) => [
      invocation.value,
      { nodes: new Set([nameOf(completion)]), lastNs: completion.time },
    ]),
  );
  for (const read of lost.size === 0 ? [] : reads.filter((each) => !finals.has(each)))
    for (const seen of elementsOf(read).flatMap((element) => sightings.get(element) ?? [])) {
      seen.nodes.add(nameOf(read.completion));
      seen.lastNs = Math.max(seen.lastNs, read.invocation.time);
    }
  const faultOf = ({ invocation, completion: { time } }: Answered): LastFault => {
    const { nodes, lastNs } = sightings.get(invocation.value)!;
    // The fault during which it was written has kept it on one node, even if a later one made it vanish.
    const wasConfined = nodes.size === 1 && faults.some((fault) => isInForce(fault, time));
    return faultAround(faults, wasConfined ? time : lastNs);
  };
  return Array.from(lost, ([{ invocation, completion }, read]) => ({
    kind: "lost-element",
    details: {
      element: Number(invocation.value),
      writer: nameOf(completion),
      reader: nameOf(read.completion),
      timeNs: completion.time,
      fault: faultOf({ invocation, completion }),
    },
    at: completion,
    with: [invocation, read.invocation, read.completion],
    blame: unknownBlame,
  }));
}

/** One finding for each element, at the first read that has it. */
function unexpectedElements({ attempts, reads, faults, nameOf }: Additions): readonly BrokenGuarantee[] {
  const begunAt = new Map<unknown, number>(attempts.map(({ value, index }) => [value, index]));
  const findings = new Map<unknown, BrokenGuarantee>();
  for (const read of reads) {
    const { invocation, completion: at } = read;
    for (const element of elementsOf(read)) {
      if ((begunAt.get(element) ?? Infinity) < at.index || findings.has(element)) continue;
      const details = { element: Number(element), reader: nameOf(at), fault: lastOf(faults, at.time) };
      findings.set(element, {
        kind: "unexpected-element",
        details,
        at,
        with: [invocation],
        blame: unknownBlame,
      });
    }
  }
  return [...findings.values()];
}

function staleRead(
  { invocation, completion }: Answered,
  add: Answered,
  { faults, nameOf }: Additions,
): BrokenGuarantee {
  const details = {
    element: Number(add.invocation.value),
    writer: nameOf(add.completion),
    reader: nameOf(completion),
    staleNs: invocation.time - add.completion.time,
    fault: lastOf(faults, completion.time),
  };
  return {
    kind: "stale-element",
    details,
    at: completion,
    with: [add.completion, invocation],
    blame: unknownBlame,
  };
}

function isInForce(fault: AppliedFault, timeNs: number): boolean {
  return fault.timeNs <= timeNs && timeNs <= fault.endNs;
}

/** The fault that was in force when an element was last there, or else the next one. */
function faultAround(faults: readonly AppliedFault[], timeNs: number): LastFault {
  const fault =
    faults.findLast((each) => isInForce(each, timeNs)) ?? faults.find((each) => each.timeNs > timeNs);
  return lastOf(faults, fault?.timeNs ?? timeNs);
}

/** `add 1`, and `read` -> the sum. O(n log n). */
export function checkCounter(events: readonly Event[], promise: ReadsPromise): readonly Verdict[] {
  const additions = additionsIn(events);
  const bounds = beginCheck("counter-bounds");
  let lagging = 0;
  for (const read of additions.reads) {
    const { invocation, completion } = read;
    const [value, least] = [Number(completion.value), countDue(additions, read)];
    const most = countBefore(additions.attempts, ({ index }) => index, completion);
    const isFinal = additions.finals.has(read);
    bounds.checked();
    if (value >= least && value <= most) continue;
    if (value < least && !isFinal && promise === "eventual") lagging++;
    else {
      const details = {
        value,
        least,
        most,
        isFinal,
        reader: additions.nameOf(completion),
        fault: lastOf(additions.faults, completion.time),
      };
      bounds.broken({
        kind: value > most ? "counter-too-high" : "counter-too-low",
        details,
        at: completion,
        with: [invocation],
        blame: unknownBlame,
      });
    }
  }
  bounds.covered([...additions.finals].filter((read) => countDue(additions, read) > 0).length);
  const verdict = verdictOf(
    bounds,
    "each sum lies between the acknowledged additions and the attempted ones",
    "reads",
    lagging,
  );
  if (promise !== "linearizable" || verdict.verdict === "violated") return [verdict];
  return [verdict, linearizableTable(EventTable.of(additions.own), counter(), { timeMs: searchMs })];
}

function verdictOf(guarantee: GuaranteeCheck, what: string, unit: string, lagging: number): Verdict {
  guarantee.tolerate("reads that lag", lagging);
  return guarantee.verdict(
    what,
    unit,
    undefined,
    lagging === 0
      ? ""
      : `; ${plural(lagging, "earlier read was", "earlier reads were")} stale, which -o reads=current forbids`,
  );
}
