import type { Json } from "../../../../model/index.ts";
import { insertByReturn, isAnswered, type TimedOperation } from "../operations.ts";
import { ValueIds } from "../value-ids.ts";

/** What a write expects, and what a read writes. Real values are numbered from 0. */
export const noValue = -1;

/*
 * Operations and levels are classes, because V8 allocates a literal in the old generation once many have
 * survived a collection. Those of all keys would pile up there, although each key's live only for its check.
 */

/** What an operation requires of a register, and how it changes it. */
export class RegisterOperation {
  readonly index: number;
  /** An operation is ignored if it is unanswered and changes nothing. */
  readonly kind: "read" | "write" | "cas" | "ignored" = "ignored";
  readonly expectedValue: number = noValue;
  readonly newValue: number = noValue;
  readonly return: number;
  /** Stands for it in bit sets while it is open. An unanswered operation has 0, so it is in no set. */
  bit: number = 0;

  /** A failed cas must be unanswered. */
  constructor(operation: TimedOperation, index: number, ids: ValueIds) {
    const { f, argument, result } = operation;
    this.index = index;
    this.return = operation.return;
    if (f === "write") {
      this.kind = "write";
      this.newValue = ids.idOf(argument);
    } else if (f === "read" && isAnswered(operation)) {
      this.kind = "read";
      this.expectedValue = ids.idOf(result as Json);
    } else if (f !== "read" && !isFailedCas(operation)) {
      const [expected, replacement] = argument as readonly [Json, Json];
      this.kind = "cas";
      this.expectedValue = ids.idOf(expected);
      this.newValue = ids.idOf(replacement);
    }
  }
}

/** The part of a history between two completions. */
export class RegisterLevel {
  /** The operation whose completion ends the level. */
  readonly completing: RegisterOperation;
  /** The answered operations that are open just before that, earliest completion first. */
  readonly open: readonly RegisterOperation[];
  /** The bits of the cas operations among them. */
  readonly casBits: number;
  /** How many operations have been called by then. */
  readonly calledCount: number;

  constructor(open: readonly RegisterOperation[], calledCount: number) {
    this.completing = open[0]!;
    this.open = open.slice();
    this.casBits = casBitsOf(open);
    this.calledCount = calledCount;
  }
}

export interface RegisterLayout {
  /** In call order. */
  readonly operations: readonly RegisterOperation[];
  readonly levels: readonly RegisterLevel[];
  readonly initialValue: number;
  readonly valueCount: number;
}

/**
 * Lays out a register's operations. Undefined if a cas reported that it found another value, or if more
 * operations are open at once than a word has bits.
 */
export function layOutRegister(
  history: readonly TimedOperation[],
  initial: Json,
): RegisterLayout | undefined {
  // A failed cas says only which value the register did not have. No kind expresses that.
  if (history.some((operation) => isFailedCas(operation) && isAnswered(operation))) return undefined;

  const ids = new ValueIds();
  const initialValue = ids.idOf(initial);
  const operations = history.map((operation, index) => new RegisterOperation(operation, index, ids));

  const levels = splitIntoLevels(operations, history);
  return levels === undefined ? undefined : { operations, levels, initialValue, valueCount: ids.size };
}

function isFailedCas({ f, result }: TimedOperation): boolean {
  return f === "cas" && result === false;
}

/**
 * Sweeps over the calls, and gives each answered operation a bit. Each completion ends a level, and frees its
 * operation's bit for a later one. Undefined if the bits run out.
 */
function splitIntoLevels(
  operations: readonly RegisterOperation[],
  history: readonly TimedOperation[],
): RegisterLevel[] | undefined {
  const levels: RegisterLevel[] = [];
  const openOperations: RegisterOperation[] = [];
  const freeBits = Array.from({ length: 32 }, (_, position) => 1 << position).reverse();

  const endLevel = (calledCount: number): void => {
    levels.push(new RegisterLevel(openOperations, calledCount));
    freeBits.push(openOperations.shift()!.bit);
  };

  for (const operation of operations) {
    const { call } = history[operation.index]!;
    // Operations are in call order, so this one's index is the number of those that were called before it.
    while (openOperations.length > 0 && openOperations[0]!.return < call) endLevel(operation.index);
    if (!isAnswered(operation)) continue;

    const bit = freeBits.pop();
    if (bit === undefined) return undefined;
    operation.bit = bit;
    insertByReturn(openOperations, operation);
  }

  while (openOperations.length > 0) endLevel(operations.length);
  return levels;
}

function casBitsOf(operations: readonly RegisterOperation[]): number {
  let bits = 0;
  for (const { kind, bit } of operations) {
    if (kind === "cas") bits |= bit;
  }
  return bits;
}
