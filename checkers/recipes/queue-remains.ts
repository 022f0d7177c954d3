import { elementOf } from "../../model/recipes/index.ts";
import { type Event, isFinalRead, type Json, pairOperations } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

/**
 * Checks that a queue ends with exactly the elements that went in and did not come out. Uses the final reads of the children
 * of `path`, each named by its element and a number. No acknowledged element is lost, no dequeued element is back, and no
 * element appears that was never enqueued. An element named by a `dequeue` that ended `info` may or may not remain. O(n).
 */
export function checkQueueRemains(events: readonly Event[], path: string): Verdict {
  const guarantee = new GuaranteeCheck(
    "queue-remains",
    "Every element left in the queue was enqueued, and not dequeued.",
  );
  const put = new Map<string, Event>();
  const acknowledged = new Map<string, Event>();
  const out = new Map<string, Event>();
  const doubtful = new Set<string>();
  for (const { f, invocation, completion } of pairOperations(events)) {
    const element = String(f === "enqueue" ? invocation.value : completion?.value);
    if (f === "enqueue" && completion?.type !== "fail") {
      put.set(element, invocation);
      if (completion?.type === "ok") acknowledged.set(element, completion);
    } else if (f === "dequeue" && completion?.type === "ok" && completion.value !== null) {
      out.set(element, completion);
    } else if (f === "dequeue" && completion?.type === "info") doubtful.add(element);
  }
  for (const { invocation, completion } of finalLists(events, path)) {
    guarantee.checked();
    const left = new Set(childrenIn(completion).map(elementOf));
    for (const [element, event] of acknowledged) {
      if (left.has(element) || out.has(element) || doubtful.has(element)) continue;
      guarantee.broken({
        kind: "lost-queue-element",
        details: { element },
        at: completion,
        with: [event, invocation],
        path,
      });
    }
    for (const element of left) {
      const event = out.get(element);
      if (event !== undefined)
        guarantee.broken({
          kind: "surviving-queue-element",
          details: { element },
          at: completion,
          with: [event, invocation],
          path,
        });
      if (!put.has(element))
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

/**
 * The events of a queue, with unanswered operations resolved as far as the final lists allow. An operation took effect if
 * nothing else explains why its element is present or gone. Its time is unknown, so it ends at the end of the history. An
 * operation that had no effect is left out. The search for an order then need not guess.
 *
 * Each event is paired with its original.
 */
export function resolvedQueue(
  events: readonly Event[],
  path: string,
): readonly { readonly event: Event; readonly origin: Event }[] {
  const operations = pairOperations(events).filter(({ f }) => f === "enqueue" || f === "dequeue");
  const final = finalLists(events, path);
  const left = new Set(final.flatMap(({ completion }) => childrenIn(completion).map(elementOf)));
  const out = new Set(
    operations.flatMap(({ f, completion }) =>
      f === "dequeue" && completion?.type === "ok" ? [String(completion.value)] : [],
    ),
  );
  const known = new Set(
    operations.flatMap(({ completion }) => (completion === undefined ? [] : [completion])),
  );
  const invocations = new Set(operations.map(({ invocation }) => invocation));
  const late: { readonly event: Event; readonly origin: Event }[] = [];
  const renamed = new Map<Event, Event>();
  /** The client continues, so the operation gets a process of its own. */
  const end = (invocation: Event, { value }: Event, origin: Event): void => {
    const own = { ...invocation, process: `${invocation.process} ${invocation.index}` };
    renamed.set(invocation, own);
    late.push({ event: { ...own, type: "ok", value, time }, origin });
  };
  const time = events.at(-1)?.time ?? 0;
  /** If several operations may have taken an element, only one did. */
  const takenBy = new Set<string>();
  const put = new Set(
    operations.flatMap(({ f, invocation, completion }) =>
      f === "enqueue" && completion?.type !== "fail" ? [String(invocation.value)] : [],
    ),
  );
  for (const { f, invocation, completion } of operations) {
    if (f !== "dequeue" || completion?.type !== "info" || final.length === 0) continue;
    const element = String(completion.value);
    known.delete(completion);
    const tookIt = put.has(element) && !left.has(element) && !out.has(element) && !takenBy.has(element);
    if (!tookIt) invocations.delete(invocation);
    else end(invocation, completion, completion);
    takenBy.add(element);
  }
  for (const { f, invocation, completion } of operations) {
    if (f !== "enqueue" || (completion !== undefined && completion.type !== "info") || final.length === 0)
      continue;
    const element = String(invocation.value);
    if (completion !== undefined) known.delete(completion);
    const isSeen = left.has(element) || out.has(element) || takenBy.has(element);
    if (!isSeen) invocations.delete(invocation);
    else end(invocation, invocation, completion ?? invocation);
  }
  const own = events.filter((event) => known.has(event) || invocations.has(event));
  return [...own.map((event) => ({ event: renamed.get(event) ?? event, origin: event })), ...late];
}

/** The answered final reads of a path's children. */
function finalLists(
  events: readonly Event[],
  path: string,
): readonly { readonly invocation: Event; readonly completion: Event }[] {
  return pairOperations(events).flatMap(({ f, invocation, completion }) => {
    const isOne = f === "sync+getChildren" && isFinalRead(invocation) && completion?.type === "ok";
    const asked = (invocation.value as { readonly path?: Json } | null)?.path;
    return isOne && asked === path ? [{ invocation, completion }] : [];
  });
}

function childrenIn({ value }: Event): readonly string[] {
  return ((value as { readonly children?: Json } | null)?.children ?? []) as readonly string[];
}
