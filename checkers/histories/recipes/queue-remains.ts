import { elementOf } from "../../../model/recipes/index.ts";
import { type Event, isFinalRead, type Json, type Operation, pairOperations } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";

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

/** Sorts the elements of enqueues and dequeues by their outcome. */
export function collectElements(operations: readonly Operation[]): QueueElements {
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
