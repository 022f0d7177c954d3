import { elementOf } from "../../model/recipes/index.ts";
import { type Event, isFinalRead, type Json, type Operation, pairOperations } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

/**
 * Checks that a queue ends with exactly the elements that went in and did not come out. Uses the final reads
 * of the children of `path`, each named by its element and a number. No acknowledged element is lost, no
 * dequeued element is back, and no element appears that was never enqueued. An element named by a `dequeue`
 * that ended `info` may or may not remain. O(n).
 */
export function checkQueueRemains(events: readonly Event[], path: string): Verdict {
  const guarantee = new GuaranteeCheck(
    "queue-remains",
    "Every element left in the queue was enqueued, and not dequeued.",
  );
  const { enqueued, acknowledged, dequeued, doubtful } = collectElements(pairOperations(events));
  for (const { invocation, completion } of finalLists(events, path)) {
    guarantee.checked();
    const remaining = new Set(childrenIn(completion).map(elementOf));
    for (const [element, event] of acknowledged) {
      if (remaining.has(element) || dequeued.has(element) || doubtful.has(element)) continue;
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
  return guarantee.verdict("the remaining elements were enqueued, and not dequeued", "final lists");
}

/** The elements of a queue by what happened to them, each with the event that shows it. */
interface Elements {
  /** An enqueue succeeded or stayed unanswered, so the element may have entered the queue. */
  readonly enqueued: Map<string, Event>;
  /** An enqueue succeeded, so the element has surely entered the queue. A subset of `enqueued`. */
  readonly acknowledged: Map<string, Event>;
  readonly dequeued: Map<string, Event>;
  /** A dequeue that ended `info` may have removed them. */
  readonly doubtful: Set<string>;
}

function collectElements(operations: readonly Operation[]): Elements {
  const elements: Elements = {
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

/**
 * The events of a queue, with unanswered operations resolved as far as the final lists allow. An operation
 * took effect if nothing else explains why its element is present or gone. Its time is unknown, so it ends at
 * the end of the history. An operation that had no effect is left out. The search for an order then need not
 * guess.
 *
 * Each event is paired with its original.
 */
export function resolvedQueue(events: readonly Event[], path: string): readonly ResolvedEvent[] {
  const final = finalLists(events, path);
  const remaining = new Set(final.flatMap(({ completion }) => childrenIn(completion).map(elementOf)));
  return resolvedWith(events, final.length === 0 ? undefined : remaining);
}

/** An event for the checker, and the event of the history that it stands for. */
export interface ResolvedEvent {
  readonly event: Event;
  readonly origin: Event;
}

/** Like `resolvedQueue`, given the elements that are known to remain. With undefined, it resolves nothing. */
export function resolvedWith(
  events: readonly Event[],
  remaining: ReadonlySet<string> | undefined,
): readonly ResolvedEvent[] {
  const operations = pairOperations(events).filter(({ f }) => f === "enqueue" || f === "dequeue");
  const resolutions = remaining === undefined ? [] : resolveOutcomes(operations, remaining);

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

/** The answered final reads of a path's children. */
export function finalLists(
  events: readonly Event[],
  path: string,
): readonly { readonly invocation: Event; readonly completion: Event }[] {
  return pairOperations(events).flatMap(({ f, invocation, completion }) => {
    const isFinalList = f === "sync+getChildren" && isFinalRead(invocation) && completion?.type === "ok";
    const asked = (invocation.value as { readonly path?: Json } | null)?.path;
    return isFinalList && asked === path ? [{ invocation, completion }] : [];
  });
}

/** The names in the response to a getChildren. */
export function childrenIn({ value }: Event): readonly string[] {
  return ((value as { readonly children?: Json } | null)?.children ?? []) as readonly string[];
}
