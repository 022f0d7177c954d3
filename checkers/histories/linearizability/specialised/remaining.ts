import { IndexSets } from "../../../../model/index-sets.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { TakenPlaces } from "./taken-places.ts";

/** An operation, with its positions in the lists of `Remaining`. */
interface Item extends Pick<TimedOperation, "call" | "return"> {
  readonly index: number;
  readonly value: string;
  readonly kind: "free" | "in-sequence";
  isDone: boolean;
  /** Set at the end of the constructor, when all items are known. */
  positionByReturn: number;
  /** For a free item: the call lists that contain it. */
  listings: readonly { readonly list: CallList; readonly position: number }[];
  nextInSequence: Item | undefined;
}

/** Items in call order. All those before `start` are done. */
interface CallList {
  readonly items: Item[];
  start: number;
}

export interface RemainingOptions {
  /** Selects the operations that belong here. */
  readonly wants: (operation: TimedOperation) => boolean;
  readonly valueOf: (operation: TimedOperation) => string;
  /** Operations of one sequence keep their given order. */
  readonly sequenceOf?: (operation: TimedOperation) => number | undefined;
}

/**
 * The operations of one kind that a search has yet to put in order. One that it has ordered is *done*.
 * `restore` undoes that when the search backtracks.
 *
 * Operations are given by their indexes. Each is either *free*, or in a sequence, of which only the head can
 * be next. Real time allows an operation next only if it was called by the `deadline`, the earliest return
 * of those that remain. So they are listed in call order to find the candidates, and in return order to find
 * the deadline.
 */
export class Remaining {
  readonly #itemsByIndex: Item[] = [];
  readonly #byReturn: readonly Item[];
  /** The positions in `#byReturn` of the answered items that are done. */
  readonly #donePositions = new TakenPlaces();
  /** Those of the others, from `#answeredCount` on. Many are never done, so a list of them would grow long. */
  #doneUnanswered: number = IndexSets.empty;
  readonly #unansweredSets: IndexSets;
  readonly #answeredCount: number;
  // Each free item is in two call lists: that of all free items, and that of its value.
  readonly #freeItems: CallList = { items: [], start: 0 };
  readonly #freeItemsByValue: Map<string, CallList> = new Map();
  /** For each sequence that has items left: the first of them. */
  readonly #sequenceHeads: Set<Item> = new Set();

  constructor(operations: readonly TimedOperation[], { wants, valueOf, sequenceOf }: RemainingOptions) {
    const items: Item[] = [];
    const lastBySequence = new Map<number, Item>();
    for (const [index, operation] of operations.entries()) {
      if (!wants(operation)) continue;
      const sequence = sequenceOf?.(operation);
      const kind = sequence === undefined ? "free" : "in-sequence";
      const item = newItem(index, operation, valueOf(operation), kind);
      items.push(item);
      this.#itemsByIndex[index] = item;

      if (sequence === undefined) {
        this.#addFree(item);
        continue;
      }
      const predecessor = lastBySequence.get(sequence);
      if (predecessor === undefined) this.#sequenceHeads.add(item);
      else predecessor.nextInSequence = item;
      lastBySequence.set(sequence, item);
    }

    // For two unanswered operations, Infinity - Infinity is NaN, so their indexes decide as well.
    this.#byReturn = items.sort((a, b) => a.return - b.return || a.index - b.index);
    for (const [position, item] of this.#byReturn.entries()) item.positionByReturn = position;
    this.#answeredCount = items.filter(isAnswered).length;
    this.#unansweredSets = new IndexSets(items.length - this.#answeredCount);
  }

  #addFree(item: Item): void {
    const listOfValue = this.#freeItemsByValue.get(item.value) ?? { items: [], start: 0 };
    this.#freeItemsByValue.set(item.value, listOfValue);

    item.listings = [this.#freeItems, listOfValue].map((list) => ({ list, position: list.items.length }));
    for (const { list } of item.listings) list.items.push(item);
  }

  /** The operation that returns first. It is meaningful only while `deadline` is finite. */
  get firstToReturn(): number | undefined {
    return this.#byReturn[this.#donePositions.firstFree]?.index;
  }

  /** The rank at which `firstToReturn` returns; Infinity if no answered operation is left. */
  get deadline(): number {
    return this.#byReturn[this.#donePositions.firstFree]?.return ?? Infinity;
  }

  /** A text that identifies the set of remaining operations. */
  get key(): string {
    return `${this.#donePositions.key}:${this.#doneUnanswered}`;
  }

  valueOf(operation: number): string {
    return this.#itemsByIndex[operation]!.value;
  }

  /** The operations that may be next. `time` is the rank that the search has reached. */
  possible(time: number): readonly number[] {
    const heads = [...this.#sequenceHeads].filter(({ call }) => call <= this.deadline);
    return [...heads, ...this.#candidatesIn(this.#freeItems, time)].map(({ index }) => index);
  }

  /** Like `possible`, but only the free operations that have this value. */
  possibleWithValue(time: number, value: string): readonly number[] {
    const list = this.#freeItemsByValue.get(value);
    return list === undefined ? [] : this.#candidatesIn(list, time).map(({ index }) => index);
  }

  /**
   * The items of a list that real time allows next. Items of one value are interchangeable. So one is
   * left out if a rival is available as early and returns no later: ordering the rival leaves more time.
   *
   * Of equal items with the intervals [0, 9] and [2, 5], only the second is tried from the time 2 on. Before
   * that both are, because the first can take effect sooner.
   */
  #candidatesIn(list: CallList, time: number): Item[] {
    const { deadline } = this;
    while (list.items[list.start]?.isDone === true) list.start++;

    const candidates: Item[] = [];
    const lastCandidateByValue = new Map<string, Item>();
    for (let position = list.start; position < list.items.length; position++) {
      const item = list.items[position]!;
      if (item.call > deadline) break;
      if (item.isDone) continue;

      const rival = lastCandidateByValue.get(item.value);
      if (rival !== undefined && rival.return <= item.return) continue;

      // This item was called later than its rival, and returns earlier. If it has been called by now, the
      // rival's earlier call is no advantage any more, so the item replaces it.
      if (rival !== undefined && item.call <= time) candidates[candidates.lastIndexOf(rival)] = item;
      else candidates.push(item);
      lastCandidateByValue.set(item.value, item);
    }
    return candidates;
  }

  markDone(operation: number): void {
    const item = this.#itemsByIndex[operation]!;
    item.isDone = true;
    if (isAnswered(item)) this.#donePositions.add(item.positionByReturn);
    else this.#toggleUnanswered(item);

    this.#sequenceHeads.delete(item);
    if (item.nextInSequence !== undefined) this.#sequenceHeads.add(item.nextInSequence);
  }

  /** Puts back the operation that was marked as done last. */
  restore(operation: number): void {
    const item = this.#itemsByIndex[operation]!;
    item.isDone = false;
    if (isAnswered(item)) this.#donePositions.delete(item.positionByReturn);
    else this.#toggleUnanswered(item);
    // `#candidatesIn` may have moved the start of a list past this item while it was done.
    for (const { list, position } of item.listings) list.start = Math.min(list.start, position);

    if (item.kind === "in-sequence") this.#sequenceHeads.add(item);
    if (item.nextInSequence !== undefined) this.#sequenceHeads.delete(item.nextInSequence);
  }

  #toggleUnanswered({ positionByReturn }: Item): void {
    const index = positionByReturn - this.#answeredCount;
    this.#doneUnanswered = this.#unansweredSets.toggled(this.#doneUnanswered, [index]);
  }
}

function newItem(index: number, operation: TimedOperation, value: string, kind: Item["kind"]): Item {
  return {
    index,
    value,
    kind,
    call: operation.call,
    return: operation.return,
    isDone: false,
    positionByReturn: 0,
    listings: [],
    nextInSequence: undefined,
  };
}
