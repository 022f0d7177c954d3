import * as fc from "fast-check";
import {
  type Call,
  type Event,
  type Json,
  type SequentialSpecification,
  casRegister,
  counter,
  keyValue,
  mutex,
  priorityQueue,
  fifoQueue,
  setOfValues,
  stack,
} from "../../../../model/index.ts";
import type { Outcome } from "../../../verdicts/verdict.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf, type TimedOperation } from "../operations.ts";
import {
  randomHistory,
  randomTypes,
  simulatedHistory,
  simulatedTypes,
  type Draw,
  draws,
} from "./random-histories.ts";
import { isLinearizableSlowly } from "./slow-twin.ts";

/**
 * `put v`; `take` hides which equal or unequal element it removes when its response is not known or says only
 * `true`.
 */
const bag: SequentialSpecification<readonly number[]> = {
  name: "bag",
  initial: [],
  key: (state) => state.join(),
  step: (state, call: Call) => {
    if (call.f === "put") return [[...state, call.argument as number].sort()];
    if (call.result === 0)
      return state.length === 0 ? [] : state.map((_, i) => state.filter((__, j) => j !== i));
    if (call.result === undefined) return [state, ...state.map((_, i) => state.filter((__, j) => j !== i))];
    if (call.result === null) return state.length === 0 ? [state] : [];
    return state.includes(1) ? [state.filter((_, i) => i !== state.indexOf(1))] : [];
  },
};

export const specifications: { readonly [name: string]: SequentialSpecification<never> } = {
  "cas-register": casRegister(),
  kv: keyValue(),
  set: setOfValues(),
  queue: fifoQueue(),
  stack: stack(),
  "priority-queue": priorityQueue(),
  mutex: mutex(),
  counter: counter(),
  bag,
} as { readonly [name: string]: unknown } as { readonly [name: string]: SequentialSpecification<never> };

/** The verdict according to the definition. A history without responses tests nothing. */
function expectedOf(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<Json>,
): Outcome {
  if (operations.length > 0 && operations.every((operation) => operation.return === Infinity))
    return "unknown";
  return isLinearizableSlowly(operations, specification) ? "holds" : "violated";
}

/**
 * What a comparison has covered: the violated histories, and by type those that a specialised algorithm
 * decided.
 */
export interface TwinComparison {
  violated: number;
  readonly decided: { [type: string]: number };
}

/**
 * Asserts that the check agrees with its slow twin on random histories of up to `operationsMax` operations.
 */
export function compareWithSlowTwin(
  histories: number,
  operationsMax: number,
  algorithm: "auto" | "search",
  seed: number,
): Promise<TwinComparison> {
  return compare(Object.keys(specifications), { numRuns: histories, seed }, algorithm, (type, draw) => {
    const shape = {
      processes: 1 + draw(4),
      operations: 1 + draw(operationsMax),
      unanswered: draw(3) * 15,
      failed: draw(2) * 10,
    };
    return [randomHistory(randomTypes[type]!, shape, draw), specifications[type]!];
  });
}

/** The same for histories that are nearly linearizable, of the types that have specialised algorithms. */
export function compareSpecialised(
  histories: number,
  operationsMax: number,
  seed: number,
): Promise<TwinComparison> {
  return compare(Object.keys(simulatedTypes), { numRuns: histories, seed }, "auto", (type, draw) => {
    const shape = {
      processes: 1 + draw(5),
      operations: 1 + draw(operationsMax),
      unanswered: draw(3) * 10,
      failed: 0,
    };
    return [
      simulatedHistory(simulatedTypes[type]!, shape, draw(5), draw),
      simulatedTypes[type]!.specification,
    ];
  });
}

async function compare(
  types: readonly string[],
  runs: { readonly numRuns: number; readonly seed: number },
  algorithm: "auto" | "search",
  generate: (type: string, draw: Draw) => readonly [readonly Event[], SequentialSpecification<Json>],
): Promise<TwinComparison> {
  const covered: TwinComparison = { violated: 0, decided: {} };
  const agrees = fc.property(fc.constantFrom(...types), draws, (type, draw) => {
    const [events, specification] = generate(type, draw);
    const { verdict, objects } = linearizable(events, specification, {
      algorithm,
      reading: { refusals: [] },
    });
    const expected = expectedOf(operationsOf(events), specification);
    if (verdict !== expected) throw new Error(`${verdict} instead of ${expected}: ${JSON.stringify(events)}`);
    if (verdict === "violated") covered.violated++;
    if (objects.every((object) => object.algorithm !== "search"))
      covered.decided[type] = (covered.decided[type] ?? 0) + 1;
  });
  await fc.assert(agrees, { ...runs, plugins: [fc.unbiased()] });
  return covered;
}
