import * as build from "./build-steps.ts";
import {
  type Breakpoint,
  type DiskFailure,
  InputError,
  type MessageType,
  counterOf,
  epochOf,
  failingMethods,
  faultKinds,
  makeZxid,
  messageOf,
  messageTypes,
  placeOf,
} from "../../model/index.ts";
import { formatDuration, parseDurationMs } from "../terminal/command-line.ts";
import { nearest } from "../terminal/names.ts";
import { formatProgramStep, parseProgramStep } from "./program-steps.ts";
import type { AwaitedRole, FaultStep, MessageSelection, ScheduleStep, StepFault } from "./step.ts";

/*
 * Reads and writes the steps of a schedule, such as "hold ACK from A to L" (docs/schedules.md). A new kind of
 * step needs a row in `forms` and a case in `formatStep`.
 */

/**
 * What may follow the server in the step of a fault: a time, a percentage within bounds, or one of some
 * words.
 */
const argumentsOfFaults: {
  readonly [kind in StepFault]?: {
    readonly word?: "by" | "to";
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

const stepFaults = faultKinds.filter((kind) => !["hold", "hold-thread", "breakpoint"].includes(kind));

// Pieces of the patterns below. Each has one capturing group, except `messages`, which has three.
const faults = `(${stepFaults.join("|")})`;
const server = String.raw`(s\d+|leader|all|[A-Z])`;
/** "DIFF,SNAP from L to A", or with a zxid "ACK 1:5 from A to L". */
const messages = String.raw`([A-Z,]+(?: \d{1,6}:\d{1,9})?) from ${server} to ${server}`;
const method = String.raw`([A-Z][\w$]*\.\w+)`;
/** The optional limit of a wait: " or 5s". */
const orTime = String.raw`(?: or (\S+))?`;

/** The groups that a pattern has captured. An optional group is undefined, whatever its type says. */
type Parts = readonly [string, string, string, string | undefined];

/** One form of a step. */
interface StepForm {
  /** For hints. */
  readonly example: string;
  readonly pattern: string;
  readonly parse: (parts: Parts) => ScheduleStep;
}

function form(example: string, pattern: string, parse: StepForm["parse"]): StepForm {
  return { example, pattern, parse };
}

/** The first form that matches a whole text decides. */
const forms: readonly StepForm[] = [
  form("kill leader", `${faults} ${server}(?: (.+))?`, ([kind, target, rest]) =>
    parseFault(kind as StepFault, target, rest),
  ),
  form("command", "command", () => build.fault("command", "all")),
  form("start s1", `start ${server}`, ([target]) => build.start(target)),
  form("resume A", `resume ${server}`, ([target]) => build.undo("pause", target)),
  form("undo partition L", `undo ${faults} ${server}`, ([kind, target]) =>
    build.undo(kind as StepFault, target),
  ),
  form("hold ACK from A to L", `hold ${messages}`, (parts) => ({ do: "hold", ...selection(parts) })),
  form("drop ACK from A to L", `drop ${messages}`, (parts) => ({
    do: "hold",
    instead: "drop",
    ...selection(parts),
  })),
  form("cut at ACK 1:5 from A to L", `cut at ${messages}`, (parts) => ({
    do: "hold",
    instead: "cut",
    ...selection(parts),
  })),
  form("release ACK from A to L", `release ${messages}`, (parts) => ({ do: "release", ...selection(parts) })),
  form("pass ACK from A to L", `pass ${messages}`, (parts) => ({ do: "pass", ...selection(parts) })),
  form("release all", "release all", () => build.releaseAll),
  form("hold thread SyncThread of A", `hold thread ([A-Za-z]+) of ${server}`, ([thread, target]) => ({
    do: "hold thread",
    thread,
    server: target,
  })),
  form("release thread SyncThread of A", `release thread ([A-Za-z]+) of ${server}`, ([thread, target]) => ({
    do: "release thread",
    thread,
    server: target,
  })),
  form(
    "break at Learner.syncWithLeader after setCurrentEpoch on A",
    String.raw`break at ${method}(?: ((?:before|after) \w+|line \d{1,5}))? on ${server}`,
    ([name, at, target]) => build.breakAt({ method: name, ...(at === undefined ? {} : { at }) }, target),
  ),
  form(
    "fail FileTxnLog.commit on A with IOException",
    String.raw`fail ${method}(?: (before \w+))? on ${server} with IOException(?: (after a short write))?`,
    ([name, at, target, how]) =>
      build.breakAt(
        parseFailure(
          { method: name, ...(at === undefined ? {} : { at }) },
          (how ?? "at once") as DiskFailure,
        ),
        target,
      ),
  ),
  form("wait for break on A", `wait for break(?: on ${server})?${orTime}`, ([target, time]) =>
    build.awaitBreak(target ?? "all", optionalTime(time)),
  ),
  form("continue A", `continue(?: ${server})?`, ([target]) => build.continueOn(target ?? "all")),
  form("wait for ACK from A to L or 5s", `wait for ${messages}${orTime}`, (parts) => ({
    do: "await message",
    ...selection(parts),
    ...build.waitLimit(optionalTime(parts[3])),
  })),
  form(
    "wait until A serves",
    `wait until ${server} (leads|follows|serves|is down)${orTime}`,
    ([target, role, time]) => build.awaitRole(target, role as AwaitedRole, optionalTime(time)),
  ),
  form("wait for answer 1", String.raw`wait for answer (\d+)${orTime}`, ([number, time]) =>
    build.awaitResponse(Number(number), optionalTime(time)),
  ),
  form("wait until quiet", `wait until quiet${orTime}`, ([time]) => ({
    do: "await quiet",
    ...build.waitLimit(optionalTime(time)),
  })),
  form("wait 200ms", String.raw`wait (\S+)`, ([time]) => build.sleep(parseTime(time))),
  form("write at A", `write at ${server}`, ([target]) => ({ do: "write", server: target })),
  form("overwrite at A", `overwrite at ${server}`, ([target]) => ({ do: "overwrite", server: target })),
  form("read at A", `read at ${server}`, ([target]) => ({ do: "read", server: target })),
  form("connect at A", `connect at ${server}`, ([target]) => ({ do: "connect", server: target })),
  form("send at A", `send at ${server}`, ([target]) => ({ do: "send", server: target })),
  form("expire all", "expire (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "expire", session })),
  form("disconnect all", "disconnect (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "disconnect", session })),
  form("lose-reply all", "lose-reply (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "lose-reply", session })),
  form("heal", "heal", () => ({ do: "heal" })),
  form("end", "end", () => build.end),
];

/** The actions of the model of Zab, and the message that makes a server take each. */
const triggers: ReadonlyMap<string, MessageType> = new Map([
  ["CountEpoch", "FOLLOWERINFO"],
  ["AcceptEpoch", "LEADERINFO"],
  ["CountPromise", "ACKEPOCH"],
  ["AcceptHistory", "NEWLEADER"],
  ["CountSynced", "ACK"],
  ["StartServing", "UPTODATE"],
  ["AcceptProposal", "PROPOSAL"],
  ["CountAck", "ACK"],
  ["Deliver", "COMMIT"],
]);

/**
 * Reads a step in the notation of docs/schedules.md. Throws InputError with the forms that begin like this
 * text.
 */
export function parseStep(text: string): ScheduleStep {
  const ofProgram = parseProgramStep(text.trim());
  if (ofProgram !== undefined) return ofProgram;
  const normalized = replaceAliases(text.trim());
  for (const { pattern, parse } of forms) {
    const match = new RegExp(`^${pattern}$`).exec(normalized);
    if (match !== null) return parse(match.slice(1) as unknown as Parts);
  }
  const alike = similarExamples(normalized);
  throw new InputError(
    `'${text}' is not a step`,
    `expected a step such as '${alike.join("' or '")}'; see docs/schedules.md`,
  );
}

function replaceAliases(text: string): string {
  return (
    text
      // Older schedules say "server-1".
      .replaceAll(/\bserver-(?=\d)/g, "s")
      // "hold AcceptEpoch at A" means "hold LEADERINFO from all to A".
      .replaceAll(/(\w+) at /g, (words, action: string) =>
        triggers.has(action) ? `${triggers.get(action)} from all to ` : words,
      )
  );
}

/** The examples whose first word is closest to that of the text. */
function similarExamples(text: string): readonly string[] {
  const firstWord = (words: string): string => words.split(" ")[0]!;
  const ofFaults = stepFaults.map((kind) => `${kind} leader`);
  const examples = [...new Set([...forms.map(({ example }) => example), ...ofFaults])];
  const word = nearest(firstWord(text), examples.map(firstWord));
  if (word === undefined) return ["kill leader", "wait 2s", "heal"];
  return examples.filter((each) => firstWord(each) === word);
}

/** The inverse of `parseStep`. */
export function formatStep(step: ScheduleStep): string {
  const or = "orMs" in step ? ` or ${formatDuration(step.orMs)}` : "";
  switch (step.do) {
    case "program":
      return formatProgramStep(step);
    case "fault":
      return formatFault(step);
    case "undo":
      if (step.kinds.length > 1) return `start ${step.server}`;
      return `${step.kinds[0] === "pause" ? "resume" : `undo ${step.kinds.join()}`} ${step.server}`;
    case "hold":
      return `${step.instead === "cut" ? "cut at" : (step.instead ?? "hold")} ${formatSelection(step)}`;
    case "release":
    case "pass":
      return `${step.do} ${formatSelection(step)}`;
    case "await message":
      return `wait for ${formatSelection(step)}${or}`;
    case "hold thread":
    case "release thread":
      return `${step.do} ${step.thread} of ${step.server}`;
    case "break":
      return formatBreakpoint(step.breakpoint, step.server);
    case "await break":
      return `wait for break${step.server === "all" ? "" : ` on ${step.server}`}${or}`;
    case "continue":
      return step.server === "all" ? "continue" : `continue ${step.server}`;
    case "await role":
      return `wait until ${step.server} ${step.role}${or}`;
    case "write":
    case "overwrite":
    case "connect":
    case "send":
    case "read":
      return `${step.do} at ${step.server}`;
    case "await answer":
      return `wait for answer ${step.number}${or}`;
    case "await quiet":
      return `wait until quiet${or}`;
    case "expire":
    case "disconnect":
    case "lose-reply":
      return `${step.do} ${step.session}`;
    case "sleep":
      return `wait ${formatDuration(step.ms)}`;
    default:
      return step.do;
  }
}

function parseFault(kind: StepFault, target: string, rest: string | undefined): ScheduleStep {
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
  const share = Number(/^(\d+)%$/.exec(amount)?.[1]);
  return share >= min && share <= max ? share : undefined;
}

function formatFault({ kind, server: target, amount, mode }: FaultStep): string {
  if (kind === "command") return kind;
  const { word, percent } = argumentsOfFaults[kind] ?? {};
  const head = `${kind} ${target}`;
  if (amount === undefined) return mode === undefined ? head : `${head} ${mode}`;
  return `${head} ${word} ${percent === undefined ? formatDuration(amount) : `${amount}%`}`;
}

function parseFailure(place: Breakpoint, fails: DiskFailure): Breakpoint {
  const name = placeOf(place);
  if (failingMethods[fails].includes(name)) return { ...place, fails };
  throw new InputError(
    `a full disk does not make ${name} fail ${fails}`,
    `expected one of: ${failingMethods[fails].join(", ")}`,
  );
}

function formatBreakpoint(breakpoint: Breakpoint, target: string): string {
  const { fails } = breakpoint;
  const place = `${placeOf(breakpoint)} on ${target}`;
  if (fails === undefined) return `break at ${place}`;
  return `fail ${place} with IOException${fails === "at once" ? "" : ` ${fails}`}`;
}

function parseTime(text: string): number {
  try {
    return parseDurationMs(text);
  } catch (error) {
    throw new InputError(`'${text}' is not a time`, messageOf(error), error);
  }
}

function optionalTime(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseTime(text);
}

function selection([which, from, to]: Parts): MessageSelection {
  const [types = "", epoch, counter] = which.split(/[ :]/);
  const zxid = epoch === undefined ? {} : { zxid: makeZxid(Number(epoch), Number(counter)).toString(16) };
  return { types: parseMessageTypes(types), ...zxid, from, to };
}

function formatSelection({ types, zxid, from, to }: MessageSelection): string {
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
