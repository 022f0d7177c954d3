import { isLongInteger, sumOf } from "../../history/long-integers.ts";
import { type Sum, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { refusal, withNilAs } from "./refusal.ts";

/** A counter: `add n` (n may be negative), `read` -> the sum. */
export function counter(initial: number | string = 0): SequentialSpecification<number | string> {
  return {
    name: "counter",
    forms: {},
    interpret: (recorded) => withNilAs(recorded, "read", 0),
    refuse: (call) => refusal(call, ["add", "read"]) ?? refuseNoNumber(call),
    initial,
    key: String,
    step: withProjections(stepOfCounter, sumOfAdditions),
    readOnly: (call) => call.f === "read",
    effect: (call) => (call.f === "add" ? "total" : undefined),
  };
}

function stepOfCounter(sum: number | string, call: Call): readonly (number | string)[] {
  if (call.f === "add" && isNumber(call.argument)) return [sumOf(sum, call.argument)];
  return call.f === "read" && (call.result === undefined || call.result === sum) ? [sum] : [];
}

/** With such numbers, the sums of a million calls are exact. */
const isSmall = (value: unknown): value is number =>
  Number.isInteger(value) && Math.abs(value as number) < 2 ** 31;

const sumOfAdditions: Sum<number | string> = {
  kind: "sum",
  what: "the counter",
  allows: ({ f, argument }) => f !== "add" || isSmall(argument),
  valueIn: (sum) => (isSmall(sum) ? sum : undefined),
  changeBy: ({ f, argument }) => (f === "add" ? (argument as number) : 0),
  seenBy: ({ f, result }) =>
    f === "read" && Number.isSafeInteger(result) ? [result as number, result as number] : undefined,
};

function refuseNoNumber(call: Call): string | undefined {
  const value = call.f === "add" ? call.argument : (call.result ?? undefined);
  return value === undefined || isNumber(value)
    ? undefined
    : `${call.f} needs a number, not ${JSON.stringify(value)}`;
}

function isNumber(value: unknown): value is number | string {
  return typeof value === "number" || isLongInteger(value);
}
