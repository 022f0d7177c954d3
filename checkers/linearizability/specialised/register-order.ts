import { kinds, type RegisterOperations } from "./register-layout.ts";

/** A write or a cas that takes effect when the first `called` operations have been called. */
export interface Move {
  readonly operation: number;
  readonly called: number;
}

/**
 * The linearization that the moves represent. Each read goes at its first opportunity. Each answered write
 * that is not a move goes just before the next move that overwrites it.
 */
export function arrangeRegister(operations: RegisterOperations, moves: readonly Move[]): number[] {
  const { count, kind, isAnswered, expected, written } = operations;
  const isMove = new Uint8Array(count);
  for (const { operation } of moves) isMove[operation] = 1;
  const order: number[] = [];
  let value = operations.initial;
  // These were called, but have no place in the order yet.
  let writes: number[] = [];
  let reads: number[] = [];

  const apply = (operation: number): void => {
    if (kind[operation] === kinds.write) {
      for (const covered of writes) order.push(covered);
      writes = [];
    }
    order.push(operation);
    value = written[operation]!;
    const later: number[] = [];
    for (const read of reads) (expected[read] === value ? order : later).push(read);
    reads = later;
  };

  let next = 0;
  for (let at = 0; at <= count; at++) {
    for (; moves[next]?.called === at; next++) apply(moves[next]!.operation);
    if (at === count || isMove[at] === 1 || isAnswered[at] === 0) continue;
    if (kind[at] === kinds.write) writes.push(at);
    else if (kind[at] === kinds.read) (expected[at] === value ? order : reads).push(at);
  }
  return order;
}
