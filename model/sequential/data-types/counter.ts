import { isLongInteger, sumOf } from "../../history/long-integers.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { refusal, withNilAs } from "./refusal.ts";

/** A counter: `add n` (n may be negative), `read` -> the sum. */
export function counter(initial: number | string = 0): SequentialSpecification<number | string> {
  return {
    name: "counter",
    interpret: (recorded) => withNilAs(recorded, "read", 0),
    refuse: (call) => refusal(call, ["add", "read"]) ?? refuseNoNumber(call),
    initial,
    key: String,
    step: (sum, call) => {
      if (call.f === "add" && isNumber(call.argument)) return [sumOf(sum, call.argument)];
      return call.f === "read" && (call.result === undefined || call.result === sum) ? [sum] : [];
    },
    readOnly: (call) => call.f === "read",
    effect: (call) => (call.f === "add" ? "total" : undefined),
  };
}

function refuseNoNumber(call: Call): string | undefined {
  const value = call.f === "add" ? call.argument : (call.result ?? undefined);
  return value === undefined || isNumber(value)
    ? undefined
    : `${call.f} needs a number, not ${JSON.stringify(value)}`;
}

function isNumber(value: unknown): value is number | string {
  return typeof value === "number" || isLongInteger(value);
}
