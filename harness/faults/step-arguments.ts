import * as build from "./build-steps.ts";
import { omitUndefined } from "../../checkers/omit-undefined.ts";
import {
  type Breakpoint,
  type DiskFailure,
  InputError,
  type MessageType,
  counterOf,
  epochOf,
  failingMethods,
  makeZxid,
  messageOf,
  messageTypes,
  placeOf,
} from "../../model/index.ts";
import { formatDuration, parseDurationMs } from "../terminal/command-line.ts";
import type { FaultStep, MessageSelection, ScheduleStep, StepFault } from "./step.ts";

/* Reads and writes the parts of a schedule's step: a fault with its amount, a breakpoint, and messages. */

/**
 * What may follow the server in the step of a fault: a time, a percentage within bounds, or one of some
 * words.
 */
const argumentsOfFaults: {
  readonly [kind in StepFault]?: {
    /** The word before an amount. */
    readonly word?: "by" | "to";
    /** Present if the amount is a percentage. Otherwise it is a time. */
    readonly percent?: readonly [min: number, max: number];
    readonly modes?: readonly string[];
    readonly example: string;
  };
} = {
  loss: { word: "by", percent: [0, 100], example: "by 20%" },
  delay: { word: "by", example: "by 200ms" },
  "cpu-throttle": { word: "to", percent: [1, 100], example: "to 5%" },
  "slow-disk": { word: "by", example: "by 5s" },
  clock: { word: "by", example: "by -1h" },
  "clock-rate": { word: "to", percent: [10, 1000], example: "to 150%" },
  "disk-error": { modes: ["write", "fsync"], example: "fsync" },
  "corrupt-log": { modes: ["torn", "flipped"], example: "flipped" },
};

/** Reads a step such as "delay A by 200ms", of which `rest` is the part after the server. */
export function parseFault(kind: StepFault, target: string, rest: string | undefined): ScheduleStep {
  if (rest === undefined) return build.fault(kind, target);
  const { modes = [], example } = argumentsOfFaults[kind] ?? {};
  if (modes.includes(rest)) return { do: "fault", kind, server: target, mode: rest };
  const amount = parseAmount(kind, rest);
  if (amount !== undefined) return build.fault(kind, target, amount);

  const expected = example === undefined ? "nothing" : `words such as '${example}'`;
  throw new InputError(`'${kind} ${target} ${rest}' is not a step`, `expected ${expected} after the server`);
}

/** Reads "by 200ms" as 200, and "to 5%" as 5. Undefined if this kind of fault takes no such amount. */
function parseAmount(kind: StepFault, text: string): number | undefined {
  const { word, percent } = argumentsOfFaults[kind] ?? {};
  const [, firstWord, amount] = /^(\S+) (\S+)$/.exec(text) ?? [];
  if (amount === undefined || firstWord !== word) return undefined;
  if (percent === undefined) {
    const setsClockBack = kind === "clock" && amount.startsWith("-");
    return setsClockBack ? -parseTime(amount.slice(1)) : parseTime(amount);
  }

  const [min, max] = percent;
  // Any other text gives NaN, which fails both comparisons.
  const share = Number(/^(\d+)%$/.exec(amount)?.[1]);
  return share >= min && share <= max ? share : undefined;
}

/** The inverse of `parseFault`. */
export function formatFault({ kind, server: target, amount, mode }: FaultStep): string {
  // The user's own fault command names no server.
  if (kind === "command") return kind;
  const { word, percent } = argumentsOfFaults[kind] ?? {};
  const head = `${kind} ${target}`;
  if (amount === undefined) return mode === undefined ? head : `${head} ${mode}`;
  return `${head} ${word} ${percent === undefined ? formatDuration(amount) : `${amount}%`}`;
}

/** Makes a breakpoint throw. Throws InputError unless a real disk can fail there in that way. */
export function parseFailure(place: Breakpoint, fails: DiskFailure): Breakpoint {
  const name = placeOf(place);
  if (failingMethods[fails].includes(name)) return { ...place, fails };
  throw new InputError(
    `a full disk does not make ${name} fail ${fails}`,
    `expected one of: ${failingMethods[fails].join(", ")}`,
  );
}

/** The step that sets this breakpoint: "break at ..." or "fail ...". */
export function formatBreakpoint(breakpoint: Breakpoint, target: string): string {
  const { fails } = breakpoint;
  const place = `${placeOf(breakpoint)} on ${target}`;
  if (fails === undefined) return `break at ${place}`;
  return `fail ${place} with IOException${fails === "at once" ? "" : ` ${fails}`}`;
}

/** Reads "5s" as 5000. Throws InputError. */
export function parseTime(text: string): number {
  try {
    return parseDurationMs(text);
  } catch (error) {
    throw new InputError(`'${text}' is not a time`, messageOf(error), error);
  }
}

/** `which` has types, and perhaps a zxid: "DIFF,SNAP" or "ACK 1:5". */
export function parseSelection(which: string, from: string, to: string): MessageSelection {
  const [types = "", epoch, counter] = which.split(/[ :]/);
  const zxid = epoch === undefined ? undefined : makeZxid(Number(epoch), Number(counter)).toString(16);
  return omitUndefined({ types: parseMessageTypes(types), zxid, from, to });
}

/** "ACK 1:5 from A to L". */
export function formatSelection({ types, zxid, from, to }: MessageSelection): string {
  const number = zxid === undefined ? undefined : Number.parseInt(zxid, 16);
  const which = number === undefined ? "" : ` ${epochOf(number)}:${counterOf(number)}`;
  return `${types.join()}${which} from ${from} to ${to}`;
}

/** Reads "DIFF,TRUNC,SNAP". Throws InputError for an unknown type. */
export function parseMessageTypes(text: string): readonly MessageType[] {
  return text.split(",").map((name) => {
    const type = messageTypes.find((each) => each === name);
    if (type === undefined)
      throw new InputError(`unknown message type '${name}'`, `there are: ${messageTypes.join(", ")}`);
    return type;
  });
}
