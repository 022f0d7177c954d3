import * as build from "./build-steps.ts";
import { omitUndefined } from "../../checkers/support/collections.ts";
import {
  type Breakpoint,
  type DiskFailure,
  type MessageType,
  type StepArgument,
  type StepFault,
  InputError,
  counterOf,
  epochOf,
  failingMethods,
  makeZxid,
  messageOf,
  messageTypes,
  placeOf,
  traitsOf,
} from "../../model/index.ts";
import { formatDuration, parseDurationMs } from "../io/terminal/command-line.ts";
import type { FaultStep, MessageSelection, ScheduleStep } from "./step.ts";

/* Reads and writes the parts of a schedule's step: a fault with its amount, a breakpoint, and messages. */

function argumentOf(kind: StepFault): StepArgument<object> | undefined {
  const { step } = traitsOf(kind);
  return typeof step === "string" ? undefined : step;
}

function exampleOf(argument: StepArgument<object>): string {
  return argument.is === "mode"
    ? Object.keys(argument.modes).at(-1)!
    : formatAmount(argument, argument.usual);
}

function formatAmount({ is, word }: Exclude<StepArgument<object>, { is: "mode" }>, amount: number): string {
  return `${word} ${is === "time" ? formatDuration(amount) : `${amount}%`}`;
}

/** Reads a step such as "delay A by 200ms", of which `rest` is the part after the server. */
export function parseFault(kind: StepFault, target: string, rest: string | undefined): ScheduleStep {
  if (rest === undefined) return build.fault(kind, target);
  const argument = argumentOf(kind);
  if (argument?.is === "mode" && Object.hasOwn(argument.modes, rest))
    return { do: "fault", kind, server: target, mode: rest };
  const amount = parseAmount(kind, rest);
  if (amount !== undefined) return build.fault(kind, target, amount);

  const expected = argument === undefined ? "nothing" : `words such as '${exampleOf(argument)}'`;
  throw new InputError(`'${kind} ${target} ${rest}' is not a step`, `expected ${expected} after the server`);
}

/** Reads "by 200ms" as 200, and "to 5%" as 5. Undefined if this kind of fault takes no such amount. */
function parseAmount(kind: StepFault, text: string): number | undefined {
  const argument = argumentOf(kind);
  if (argument === undefined || argument.is === "mode") return undefined;
  const [, firstWord, amount] = /^(\S+) (\S+)$/.exec(text) ?? [];
  if (amount === undefined || firstWord !== argument.word) return undefined;
  if (argument.is === "time") {
    const isNegative = argument.mayBeNegative === true && amount.startsWith("-");
    return isNegative ? -parseTime(amount.slice(1)) : parseTime(amount);
  }

  // Any other text gives NaN, which fails both comparisons.
  const share = Number(/^(\d+)%$/.exec(amount)?.[1]);
  const [min, max] = argument.range;
  return share >= min && share <= max ? share : undefined;
}

/** The inverse of `parseFault`. */
export function formatFault({ kind, server: target, amount, mode }: FaultStep): string {
  // The user's own fault command names no server.
  if (traitsOf(kind).hits === "nothing") return kind;
  const argument = argumentOf(kind);
  const head = `${kind} ${target}`;
  if (amount !== undefined && argument !== undefined && argument.is !== "mode")
    return `${head} ${formatAmount(argument, amount)}`;
  return mode === undefined ? head : `${head} ${mode}`;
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
