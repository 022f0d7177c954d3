import {
  EventTable,
  type Event,
  type Json,
  type Operation,
  isFinalRead,
  pairOperations,
} from "../../../model/index.ts";
import { fifoQueue } from "../../../model/sequential/index.ts";
import { firstThat } from "../../../model/ascending.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { linearizableTable } from "../linearizability/index.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, plainVerdict } from "../../verdicts/verdict.ts";
import { byIndex, withOriginals } from "./by-search.ts";
import { checkQueue } from "./queue.ts";
import { elementOf } from "../../../model/recipes/index.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

/**
 * `checkQueue` for a queue whose elements are the children of `path`. The final lists show the outcome of
 * unanswered operations.
 */
export function checkQueueOfZnodes(history: readonly Event[], path: string): readonly Verdict[] {
  const resolved = resolvedQueue(history, path);
  const originals = byIndex(history);
  return checkQueue(eventsOf(resolved))
    .map((verdict) => withOriginals(verdict, originals))
    .map((verdict) => plainVerdict(datedByProof(verdict, history, path)));
}

/** Each event keeps the index of its origin, so that sentences name the events of the history. */
function eventsOf(resolved: readonly ResolvedEvent[]): readonly Event[] {
  return resolved.map(({ event, origin }) => ({ ...event, index: origin.index }));
}

/**
 * Gives a wrong order the time of the event that proves it. The outcome stays.
 *
 * Unanswered operations are resolved with hindsight, so the search can fail too early. Suppose a dequeue of a
 * is unanswered at 4 s, b comes out at 8 s, and a at 30 s. The search says that b has overtaken a at 8 s. But
 * a may as well have been gone and come back. Nothing was wrong before 30 s, and attribution needs that time.
 */
function datedByProof(verdict: Verdict, history: readonly Event[], path: string): Verdict {
  const { violation } = verdict;
  const finding = verdict.findings?.[0];
  if (violation === undefined || finding?.kind !== "not-linearizable") return verdict;

  // If the enqueues and dequeues alone can be explained, the proof is a final list that shows an element.
  const listOfRemains = finalLists(history, path).find(({ completion }) => childrenIn(completion).length > 0);
  const proof = firstUnexplained(history) ?? listOfRemains?.completion;
  if (proof === undefined || proof.time <= finding.timeNs!) return verdict;

  const dated = {
    ...finding,
    timeNs: proof.time,
    events: [...new Set([...finding.events, proof.index])].sort((a, b) => a - b),
    details: { ...finding.details, proof: placeOfEvent(proof) },
  };
  const events = [...new Set([...violation.events, proof])];
  return {
    ...verdict,
    findings: [dated],
    violation: { summary: describeFinding(dated), events, earliest: proof },
  };
}

/** The limit for each search. One that times out can only make the finding earlier. */
const searchTimeMs = 1000;

/** The first event of the queue that no order explains, judged only by the events up to it. */
function firstUnexplained(history: readonly Event[]): Event | undefined {
  // Failed operations are left out. While a dequeue is open, it could stand for the removal of any element.
  const events = pairOperations(history)
    .filter(({ f, completion }) => (f === "enqueue" || f === "dequeue") && completion?.type !== "fail")
    .flatMap(({ invocation, completion }) =>
      completion === undefined ? [invocation] : [invocation, completion],
    )
    .sort((a, b) => a.index - b.index);
  const isExplainedUpTo = (last: number): boolean => {
    // The final lists come later, so no element is known to remain.
    const remaining = new Set<string>();
    const prefix = resolvedWith(events.slice(0, last + 1), remaining);
    return (
      linearizableTable(EventTable.of(eventsOf(prefix)), fifoQueue(), { timeMs: searchTimeMs }).verdict ===
      "holds"
    );
  };
  // A binary search. If all events are explained, it ends beyond the last one.
  return events[firstThat(events.length, (last) => !isExplainedUpTo(last))];
}

/**
 * The events of a queue, with unanswered operations resolved as far as the final lists allow. An operation
 * took effect if nothing else explains why its element is present or gone. Its time is unknown, so it ends at
 * the end of the history. An operation that had no effect is left out. The search for an order then need not
 * guess.
 */
export function resolvedQueue(events: readonly Event[], path: string): readonly ResolvedEvent[] {
  const final = finalLists(events, path);
  // Without a final list, nothing shows the outcome of an unanswered operation.
  if (final.length === 0) return applyResolutions(events, queueOperations(events), []);
  const remaining = new Set(final.flatMap(({ completion }) => childrenIn(completion).map(elementOf)));
  return resolvedWith(events, remaining);
}

/** An event for the checker, and the event of the history that it stands for. */
interface ResolvedEvent {
  readonly event: Event;
  readonly origin: Event;
}

/** Like `resolvedQueue`, given the elements that are known to remain. */
function resolvedWith(events: readonly Event[], remaining: ReadonlySet<string>): readonly ResolvedEvent[] {
  const operations = queueOperations(events);
  return applyResolutions(events, operations, resolveOutcomes(operations, remaining));
}

function queueOperations(events: readonly Event[]): readonly Operation[] {
  return pairOperations(events).filter(({ f }) => f === "enqueue" || f === "dequeue");
}

/** The events of the operations, in which each resolved operation is rewritten or left out. */
function applyResolutions(
  events: readonly Event[],
  operations: readonly Operation[],
  resolutions: readonly Resolution[],
): readonly ResolvedEvent[] {
  // What each original event becomes. An event without an entry is left out.
  const byOrigin = new Map<Event, Event>();
  for (const { invocation, completion } of operations) {
    byOrigin.set(invocation, invocation);
    if (completion !== undefined) byOrigin.set(completion, completion);
  }

  const time = events.at(-1)?.time ?? 0;
  const lateCompletions: ResolvedEvent[] = [];
  for (const { operation, value, tookEffect } of resolutions) {
    const { invocation, completion = invocation } = operation;
    // A resolved operation loses both of its original events. If it took effect, it gets new ones below.
    byOrigin.delete(invocation);
    byOrigin.delete(completion);
    if (!tookEffect) continue;
    // The operation now stays open until the history ends, while its client invokes further ones. A process
    // can have only one open operation, so this one moves to a process of its own.
    const renamed = { ...invocation, process: `${invocation.process} ${invocation.index}` };
    byOrigin.set(invocation, renamed);
    lateCompletions.push({ event: { ...renamed, type: "ok", value, time }, origin: completion });
  }

  const keptEvents = events.filter((origin) => byOrigin.has(origin));
  return [...keptEvents.map((origin) => ({ event: byOrigin.get(origin)!, origin })), ...lateCompletions];
}

/** The inferred outcome of an unanswered operation on the element `value`. */
interface Resolution {
  readonly operation: Operation;
  readonly value: Json;
  readonly tookEffect: boolean;
}

/**
 * A dequeue that ends `info` names the element that it tried to remove. It took effect if that element is
 * gone and nobody else took it. An unanswered enqueue took effect if anybody saw its element. An unanswered
 * dequeue may be the only one that did, so the dequeues are resolved first.
 */
function resolveOutcomes(operations: readonly Operation[], remaining: ReadonlySet<string>): Resolution[] {
  const { enqueued } = collectElements(operations);
  // The elements whose fate is known: they remain, or some dequeue has taken them.
  const accountedFor = new Set(remaining);
  for (const { f, completion } of operations)
    if (f === "dequeue" && completion?.type === "ok") accountedFor.add(String(completion.value));

  const resolutions: Resolution[] = [];
  for (const operation of operations) {
    if (operation.f !== "dequeue" || operation.completion?.type !== "info") continue;
    const { value } = operation.completion;
    const element = String(value);
    resolutions.push({ operation, value, tookEffect: enqueued.has(element) && !accountedFor.has(element) });
    // If several operations may have taken an element, only one did.
    accountedFor.add(element);
  }
  for (const operation of operations) {
    const isUnanswered = operation.completion === undefined || operation.completion.type === "info";
    if (operation.f !== "enqueue" || !isUnanswered) continue;
    const { value } = operation.invocation;
    resolutions.push({ operation, value, tookEffect: accountedFor.has(String(value)) });
  }
  return resolutions;
}

/**
 * Checks that a queue ends with exactly the elements that went in and did not come out. Uses the final reads
 * of the children of `path`, each named by its element and a number. No acknowledged element is lost, no
 * dequeued element is back, and no element appears that was never enqueued. An element named by a `dequeue`
 * that ended `info` may or may not remain. O(n).
 */
export function checkQueueRemains(events: readonly Event[], path: string): Verdict {
  const guarantee = beginCheck("queue-remains");
  const { enqueued, acknowledged, dequeued, doubtful } = collectElements(pairOperations(events));
  for (const { invocation, completion } of finalLists(events, path)) {
    guarantee.checked();
    const remaining = new Set(childrenIn(completion).map(elementOf));
    for (const [element, event] of acknowledged) {
      if (remaining.has(element) || dequeued.has(element)) continue;
      if (doubtful.has(element)) {
        guarantee.tolerate("elements of unanswered dequeues");
        continue;
      }
      guarantee.broken({
        kind: "lost-queue-element",
        details: { element },
        at: completion,
        with: [event, invocation],
        path,
      });
    }
    for (const element of remaining) {
      const event = dequeued.get(element);
      if (event !== undefined)
        guarantee.broken({
          kind: "surviving-queue-element",
          details: { element },
          at: completion,
          with: [event, invocation],
          path,
        });
      if (!enqueued.has(element))
        guarantee.broken({
          kind: "unexpected-queue-element",
          details: { element },
          at: completion,
          with: [invocation],
          path,
        });
    }
  }
  if (enqueued.size === 0) guarantee.covered(0);
  return guarantee.verdict("the remaining elements were enqueued, and not dequeued", "final lists");
}

/** The elements of a queue by what happened to them, each with the event that shows it. */
interface QueueElements {
  /** An enqueue succeeded or stayed unanswered, so the element may have entered the queue. */
  readonly enqueued: Map<string, Event>;
  /** An enqueue succeeded, so the element has surely entered the queue. A subset of `enqueued`. */
  readonly acknowledged: Map<string, Event>;
  readonly dequeued: Map<string, Event>;
  /** A dequeue that ended `info` may have removed them. */
  readonly doubtful: Set<string>;
}

function collectElements(operations: readonly Operation[]): QueueElements {
  const elements: QueueElements = {
    enqueued: new Map(),
    acknowledged: new Map(),
    dequeued: new Map(),
    doubtful: new Set(),
  };
  for (const { f, invocation, completion } of operations) {
    if (completion?.type === "fail") continue;

    if (f === "enqueue") {
      const element = String(invocation.value);
      elements.enqueued.set(element, invocation);
      if (completion?.type === "ok") elements.acknowledged.set(element, completion);
    } else if (f === "dequeue" && completion !== undefined) {
      const element = String(completion.value);
      if (completion.type === "info") elements.doubtful.add(element);
      else if (completion.value !== null) elements.dequeued.set(element, completion);
    }
  }
  return elements;
}

/** The answered final reads of a path's children. */
function finalLists(
  events: readonly Event[],
  path: string,
): readonly { readonly invocation: Event; readonly completion: Event }[] {
  return pairOperations(events).flatMap(({ f, invocation, completion }) => {
    const isFinalList = f === "sync+getChildren" && isFinalRead(invocation) && completion?.type === "ok";
    const asked = (invocation.value as { readonly path?: Json } | null)?.path;
    return isFinalList && asked === path ? [{ invocation, completion }] : [];
  });
}

function childrenIn({ value }: Event): readonly string[] {
  return ((value as { readonly children?: Json } | null)?.children ?? []) as readonly string[];
}
