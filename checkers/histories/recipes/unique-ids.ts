import {
  type Event,
  EventError,
  integerOf,
  type Json,
  type Operation,
  pairOperations,
} from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { greatestBefore } from "./greatest-before.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";

export interface UniqueIdsOptions {
  /** Later ids have to be greater. */
  readonly increasing?: boolean;
  /** The ids are 32-bit counters of ZooKeeper, in which -2147483648 follows 2147483647. */
  readonly wraps?: boolean;
}

/**
 * A source of unique ids: `generate` -> id, or null for none. No id is issued twice. With `increasing`, an id
 * requested after another was issued is greater (ids are numbers, or text with a number at its end). Throws
 * InputError for any other id if the order is checked. O(n log n).
 */
export function checkUniqueIds(events: readonly Event[], options: UniqueIdsOptions = {}): Verdict[] {
  const unique = beginCheck("unique-ids");
  const byId = new Map<string, Operation>();
  const answeredOperations = pairOperations(events).filter(
    ({ f, completion }) => f === "generate" && completion?.type === "ok" && completion.value !== null,
  );

  for (const operation of answeredOperations) {
    const completion = operation.completion as Event;
    const id = canonicalJson(completion.value);
    unique.checked();
    const other = byId.get(id);
    if (other !== undefined) {
      unique.broken({
        kind: "repeated-id",
        details: { id },
        at: completion,
        with: [operation.invocation, other.invocation, other.completion],
        blame: unknownBlame,
      });
    }
    byId.set(id, operation);
  }

  unique.covered(Math.max(0, answeredOperations.length - 1));
  const verdicts = [unique.verdict("no id is issued twice", "ids")];
  if (options.increasing === true) verdicts.push(checkIncreasing(answeredOperations, options));
  return verdicts;
}

function checkIncreasing(operations: readonly Operation[], { wraps }: UniqueIdsOptions): Verdict {
  const guarantee = beginCheck("increasing-ids");
  // As in serial number arithmetic, a counter that wraps is greater if it is less than half the range ahead.
  const isGreater = (one: bigint, other: bigint): boolean =>
    wraps === true ? BigInt.asIntN(32, one - other) > 0n : one > other;

  const issued = operations.map((operation) => ({
    invocation: operation.invocation,
    completion: operation.completion,
    id: numericId(operation),
  }));
  // For each operation: the greatest id that was issued before its invocation. Concurrent operations may get
  // their ids in either order, so they are not compared.
  const greatest = greatestBefore(issued, (one, other) => isGreater(one.id, other.id));

  for (const [position, { invocation, completion, id }] of issued.entries()) {
    guarantee.checked();
    const earlier = greatest[position];
    if (earlier === undefined || isGreater(id, earlier.id)) continue;
    guarantee.broken({
      kind: "falling-id",
      details: { id: String(id), earlier: String(earlier.id) },
      at: completion,
      with: [invocation, earlier.completion],
      blame: unknownBlame,
    });
  }
  guarantee.covered(greatest.filter((earlier) => earlier !== undefined).length);
  return guarantee.verdict("later ids are greater", "ids");
}

/** Reads 7, "-7", "0x7" and "id-0000000007". In the last one, the hyphen is not a sign. */
function parseId(value: Json): bigint | undefined {
  if (typeof value === "number") return integerOf(value);
  // In "2.1", the end is no counter.
  if (typeof value !== "string" || /^\d+(\.\d+)+$/.test(value)) return undefined;
  const digits = /^0x[\da-f]+$|^-?\d+$|\d+$/i.exec(value)?.[0];
  return digits === undefined ? undefined : BigInt(digits);
}

function numericId({ completion }: Operation): bigint {
  const value = completion?.value ?? null;
  const number = parseId(value);
  if (number !== undefined) return number;
  throw new EventError(
    completion?.index ?? 0,
    `the id ${JSON.stringify(value)} has no order; expected an integer, or text with one at its end`,
    "Check without asking for increasing ids.",
  );
}
