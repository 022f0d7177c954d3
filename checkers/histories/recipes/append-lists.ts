import {
  type Event,
  fieldsOf,
  isFinalRead,
  type Json,
  type Operation,
  pairOperations,
} from "../../../model/index.ts";
import { blameOneOf, unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

interface ListRead {
  readonly list: string;
  readonly elements: readonly string[];
  readonly isFinal: boolean;
  readonly invocation: Event;
  readonly completion: Event;
}

/**
 * Append-only lists in which each element is appended once: `append {list, element}`, `read {list}` -> {list,
 * elements}, and the final reads of the lists' znodes, whose elements are separated by spaces. Reads may be
 * stale, so all reads of a list must be prefixes of one order (as in Elle's list-append, Kingsbury & Alvaro,
 * VLDB 2020, §4). In that order, an append that began after another ended comes later. Every element comes
 * from an append that was not refused, and the final reads contain every acknowledged element. O(n log n).
 */
export function checkAppendLists(events: readonly Event[]): Verdict[] {
  const order = beginCheck("list-order");
  const keptCheck = beginCheck("list-nothing-lost");

  const operations = pairOperations(events);
  const appends = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.f !== "append") continue;
    appends.set(keyOf(field(operation, "list"), field(operation, "element")), operation);
  }
  const acknowledged = Map.groupBy(
    [...appends.values()].filter(({ completion }) => completion?.type === "ok"),
    (operation) => field(operation, "list"),
  );

  const lists = new Set(operations.map((operation) => field(operation, "list")));
  const reads = operations.flatMap((operation) => parseListRead(operation, lists));
  for (const read of reads) {
    checkElements(read, appends, order);
    if (read.isFinal) checkKept(read, acknowledged.get(read.list) ?? [], keptCheck);
  }
  for (const [list, readsOfList] of Map.groupBy(reads, (read) => read.list)) {
    const byLength = readsOfList.toSorted((a, b) => a.elements.length - b.elements.length);
    checkPrefixes(byLength, order);
    // The other reads were just checked to be prefixes of the longest, so its order stands for all.
    const longest = byLength.at(-1);
    if (longest !== undefined) checkRealTime(list, longest, appends, order);
  }

  order.covered(reads.filter(({ elements }) => elements.length > 1).length);
  keptCheck.covered(reads.filter(({ isFinal, list }) => isFinal && acknowledged.has(list)).length);
  return [
    order.verdict("every read shows a prefix of one order, which respects real time", "reads"),
    keptCheck.verdict("the final reads have every acknowledged element", "final reads"),
  ];
}

/** Each element appears once, and comes from an append that was not refused. */
function checkElements(
  { list, elements, invocation, completion }: ListRead,
  appends: ReadonlyMap<string, Operation>,
  order: GuaranteeCheck,
): void {
  order.checked();
  const seen = new Set<string>();
  for (const element of elements) {
    if (seen.has(element))
      order.broken({
        kind: "repeated-list-element",
        details: { element, list },
        at: completion,
        with: [invocation],
        blame: unknownBlame,
        path: list,
      });
    seen.add(element);
    const append = appends.get(keyOf(list, element));
    if (append === undefined || append.invocation.index > completion.index)
      order.broken({
        kind: "unwritten-data",
        details: { case: "unappended-element", element, list },
        at: completion,
        with: [invocation],
        path: list,
      });
    else if (append.completion?.type === "fail") {
      const otherEvents = [append.invocation, append.completion, invocation];
      order.broken({
        kind: "refused-list-element",
        details: { element, list },
        at: completion,
        with: otherEvents,
        path: list,
      });
    }
  }
}

/** A final read has every element whose append was acknowledged before the read began. */
function checkKept(
  { list, elements, invocation, completion }: ListRead,
  acknowledgedOperations: readonly Operation[],
  keptCheck: GuaranteeCheck,
): void {
  keptCheck.checked();
  const present = new Set(elements);
  for (const append of acknowledgedOperations) {
    const element = field(append, "element");
    const isAcknowledgedLater = (append.completion?.index ?? 0) > invocation.index;
    if (present.has(element) || isAcknowledgedLater) continue;
    const others = [append.invocation, append.completion, invocation];
    keptCheck.broken({
      kind: "lost-list-element",
      details: { element, list },
      at: completion,
      with: others,
      blame: unknownBlame,
      path: list,
    });
  }
}

/** Each read is a prefix of the next longer one. That relation is transitive, so neighbours are enough. */
function checkPrefixes(byLength: readonly ListRead[], order: GuaranteeCheck): void {
  for (const [i, read] of byLength.entries()) {
    const longer = byLength[i + 1];
    if (longer === undefined) return;
    const index = read.elements.findIndex((element, k) => element !== longer.elements[k]);
    if (index === -1) continue;
    const [earlierRead, laterRead] =
      read.completion.index < longer.completion.index ? [read, longer] : [longer, read];
    order.broken({
      kind: "lists-diverge",
      details: {
        list: read.list,
        position: index,
        one: earlierRead.elements[index]!,
        other: laterRead.elements[index]!,
      },
      at: laterRead.completion,
      with: [earlierRead.invocation, earlierRead.completion, laterRead.invocation],
      blame: blameOneOf([earlierRead.completion.server, laterRead.completion.server]),
      path: read.list,
    });
  }
}

/**
 * If the append of a ended before that of b began, the list must not be [b, a]. Each element is compared only
 * with the predecessor whose append began last: if any predecessor began too late, that one did.
 */
function checkRealTime(
  list: string,
  { elements }: ListRead,
  appends: ReadonlyMap<string, Operation>,
  order: GuaranteeCheck,
): void {
  // Among the appends of the elements so far, the one that began last.
  let latestOperation: Operation | undefined;
  for (const element of elements) {
    const append = appends.get(keyOf(list, element));
    if (append === undefined) continue;
    const { completion, invocation } = append;
    // Only an acknowledged append has a known end. One without a response may take effect at any later time.
    if (
      latestOperation !== undefined &&
      completion?.type === "ok" &&
      completion.index < latestOperation.invocation.index
    ) {
      order.broken({
        kind: "list-against-real-time",
        details: { element, list, behind: field(latestOperation, "element") },
        at: latestOperation.completion ?? latestOperation.invocation,
        with: [invocation, completion, latestOperation.invocation],
        blame: unknownBlame,
        path: list,
      });
    }
    if (latestOperation === undefined || invocation.index > latestOperation.invocation.index)
      latestOperation = append;
  }
}

/** A client's `read`, or the final read of a list's znode. Empty for any other operation. */
function parseListRead(operation: Operation, lists: ReadonlySet<string>): readonly ListRead[] {
  const { f, invocation, completion } = operation;
  if (completion?.type !== "ok") return [];
  const value = completion.value as { readonly [name: string]: Json } | null;
  if (f === "read" && Array.isArray(value?.["elements"])) {
    const elements = (value["elements"] as readonly Json[]).map(String);
    return [{ list: field(operation, "list"), elements, isFinal: false, invocation, completion }];
  }
  const list = String(value?.["path"] ?? "");
  if (f !== "sync+getData" || !isFinalRead(invocation) || !lists.has(list)) return [];
  const elements = String(value?.["data"] ?? "")
    .split(" ")
    .filter((element) => element !== "");
  return [{ list, elements, isFinal: true, invocation, completion }];
}

function field({ invocation: { value } }: Operation, name: "list" | "element"): string {
  return String(fieldsOf(value)[name] ?? "");
}

function keyOf(list: string, element: string): string {
  return `${list} ${element}`;
}
