import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import { ValueIds } from "./value-ids.ts";

/** What an operation requires of a register, and how it changes it. */
export const kinds = {
  /** Unanswered and changes nothing, so it can be ignored. */
  idle: 0,
  read: 1,
  write: 2,
  cas: 3,
} as const;

/** A register's operations as integers, by operation; values are numbered. */
export interface RegisterOperations {
  readonly count: number;
  readonly kind: Uint8Array;
  readonly isAnswered: Uint8Array;
  /** The value that a read and a cas need; -1 for writes. */
  readonly expected: Int32Array;
  /** The value that a write and a cas leave; -1 for reads. */
  readonly written: Int32Array;
  readonly values: number;
  readonly initial: number;
}

/** Also records which operations are open when. A level ends with the completion of `returning[level]`. */
export interface RegisterLayout extends RegisterOperations {
  readonly levels: number;
  readonly returning: Int32Array;
  /** By operation: its bit while it is open; 0 when unanswered. */
  readonly bitOf: Int32Array;
  /** By level: how many operations are called before its end. */
  readonly called: Int32Array;
  /**
   * Answered operations open at the end of a level, earliest completion first:
   * `open[openFrom[L]..openFrom[L+1]]`.
   */
  readonly open: Int32Array;
  readonly openFrom: Int32Array;
  /** By level: the bits of the cas operations among them. */
  readonly casBits: Int32Array;
}

/**
 * Lays out a register's operations. Undefined if a cas reported that it found another value, or if more
 * operations are open at once than a word has bits.
 */
export function layOutRegister(
  operations: readonly TimedOperation[],
  initial: Json,
): RegisterLayout | undefined {
  const numbered = numberedOperations(operations, initial);
  return numbered === undefined ? undefined : withLevels(operations, numbered);
}

function numberedOperations(
  operations: readonly TimedOperation[],
  initial: Json,
): RegisterOperations | undefined {
  const ids = new ValueIds();
  const count = operations.length;
  const kind = new Uint8Array(count);
  const isAnswered = new Uint8Array(count);
  const expected = new Int32Array(count).fill(-1);
  const written = new Int32Array(count).fill(-1);
  const initialId = ids.idOf(initial);
  for (let at = 0; at < count; at++) {
    const { f, argument, result, return: returned } = operations[at]!;
    if (returned !== Infinity) isAnswered[at] = 1;
    if (f === "write") {
      kind[at] = kinds.write;
      written[at] = ids.idOf(argument);
    } else if (f === "read") {
      if (returned === Infinity) continue;
      kind[at] = kinds.read;
      expected[at] = ids.idOf(result as Json);
    } else if (result === false) {
      // A failed cas says only which value the register did not have. No kind expresses that.
      if (returned !== Infinity) return undefined;
    } else {
      const [old, replacement] = argument as readonly Json[];
      kind[at] = kinds.cas;
      expected[at] = ids.idOf(old as Json);
      written[at] = ids.idOf(replacement as Json);
    }
  }
  return { count, kind, isAnswered, expected, written, values: ids.size, initial: initialId };
}

/** Sweeps over the calls. Each completion ends a level, and frees its operation's bit for a later one. */
function withLevels(
  operations: readonly TimedOperation[],
  numbered: RegisterOperations,
): RegisterLayout | undefined {
  const { count, isAnswered, kind } = numbered;
  const returning = new Int32Array(count);
  const called = new Int32Array(count);
  const openFrom = new Int32Array(count + 1);
  const casBits = new Int32Array(count + 1);
  const bitOf = new Int32Array(count);
  const open: number[] = [];
  /** The open operations, in the order of their returns. */
  const current: number[] = [];
  let levels = 0;
  let freeBits = ~0;

  const returnOf = (at: number): number => operations[at]!.return;
  const endLevel = (calledCount: number): void => {
    const first = current[0]!;
    let bits = 0;
    for (const operation of current) {
      open.push(operation);
      if (kind[operation] === kinds.cas) bits |= bitOf[operation]!;
    }
    casBits[levels] = bits;
    returning[levels] = first;
    called[levels++] = calledCount;
    openFrom[levels] = open.length;
    freeBits |= bitOf[first]!;
    current.shift();
  };

  for (let at = 0; at < count; at++) {
    const { call, return: returned } = operations[at]!;
    while (current.length > 0 && returnOf(current[0]!) < call) endLevel(at);
    if (isAnswered[at] === 0) continue;
    if (freeBits === 0) return undefined;
    const lowestFreeBit = freeBits & -freeBits;
    freeBits &= ~lowestFreeBit;
    bitOf[at] = lowestFreeBit;
    // One step of an insertion sort.
    let place = current.length;
    for (; place > 0 && returnOf(current[place - 1]!) > returned; place--)
      current[place] = current[place - 1]!;
    current[place] = at;
  }
  while (current.length > 0) endLevel(count);
  return { ...numbered, levels, returning, bitOf, called, open: Int32Array.from(open), openFrom, casBits };
}
