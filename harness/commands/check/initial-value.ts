import { readEdnValue, type Format } from "../../../checkers/histories/readers/index.ts";
import { InputError } from "../../../model/errors.ts";
import type { Json } from "../../../model/index.ts";

/** The value of an object at the beginning of its history. */
export interface InitialValue {
  /** Absent if it is unknown, because the history begins in the middle. */
  readonly value?: Json;
  /** False if the user gave it. */
  readonly isAssumed: boolean;
  /** True if reads may return null until something is written. */
  readonly isNullAtFirst?: boolean;
  /** True if a znode may also not exist at first. */
  readonly mayBeAbsent?: boolean;
  /** The history contradicts the assumed value, but no violation was found from this one. */
  readonly fitting?: Json;
}

/** Parses a value in JSON, or `nil` in EDN. Throws InputError for anything else. */
export async function parseValue(option: string, text: string): Promise<Json> {
  try {
    return JSON.parse(text) as Json;
  } catch {
    try {
      return await readEdnValue(text);
    } catch (error) {
      const hint = "give a value such as 0, nil or '[1,2]'";
      throw new InputError(`${option} ${text} is not a value in JSON or EDN`, hint, error);
    }
  }
}

/** "initial value: nil, assumed; set it with --initial" */
export function initialLine(
  { value, isAssumed, isNullAtFirst, mayBeAbsent, fitting }: InitialValue,
  format: Format | "pcap",
): string {
  if (value === undefined)
    return "initial value: unknown, because the history begins in the middle; set it with --initial";
  const isClojure = format === "jepsen-edn" || format === "jepsen-log";
  const shown = value === null && isClojure ? "nil" : JSON.stringify(value);
  if (isNullAtFirst === true)
    return `initial value: ${shown}; until the first write, reads that answer nil count as "not known", as in Jepsen`;
  if (mayBeAbsent === true) return `initial value: ${shown} or no znode, assumed; set it with --initial`;
  if (fitting !== undefined)
    return `initial value: ${shown}, assumed; the violation below disappears if it was ${JSON.stringify(fitting)}`;
  return `initial value: ${shown}${isAssumed ? ", assumed; set it with --initial" : ""}`;
}

export function assumedTypeLine(type: string): string {
  return `type ${type} assumed, because it accepts all operations (--as sets another)`;
}
