import * as step from "./build-steps.ts";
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

const faults = `(${faultKinds.filter((kind) => !["hold", "hold-thread", "breakpoint"].includes(kind)).join("|")})`;
const server = String.raw`(s\d+|leader|all|[A-Z])`;
const messages = String.raw`([A-Z,]+(?: \d{1,6}:\d{1,9})?) from ${server} to ${server}`;
const method = String.raw`([A-Z][\w$]*\.\w+)`;
const orTime = String.raw`(?: or (\S+))?`;

type Parts = readonly [string, string, string, string | undefined];

/** Each form of a step: an example for hints, its pattern, and its meaning. */
const forms: readonly (readonly [example: string, pattern: string, parse: (parts: Parts) => ScheduleStep])[] =
  [
    [
      "kill leader",
      `${faults} ${server}(?: (.+))?`,
      ([kind, target, rest]) => parseFault(kind as StepFault, target, rest),
    ],
    ["command", "command", () => step.fault("command", "all")],
    ["start s1", `start ${server}`, ([target]) => step.start(target)],
    ["resume A", `resume ${server}`, ([target]) => step.undo("pause", target)],
    [
      "undo partition L",
      `undo ${faults} ${server}`,
      ([kind, target]) => step.undo(kind as StepFault, target),
    ],
    ["hold ACK from A to L", `hold ${messages}`, (parts) => ({ do: "hold", ...selection(parts) })],
    [
      "drop ACK from A to L",
      `drop ${messages}`,
      (parts) => ({ do: "hold", instead: "drop", ...selection(parts) }),
    ],
    [
      "cut at ACK 1:5 from A to L",
      `cut at ${messages}`,
      (parts) => ({ do: "hold", instead: "cut", ...selection(parts) }),
    ],
    ["release ACK from A to L", `release ${messages}`, (parts) => ({ do: "release", ...selection(parts) })],
    ["pass ACK from A to L", `pass ${messages}`, (parts) => ({ do: "pass", ...selection(parts) })],
    ["release all", "release all", () => step.releaseAll],
    [
      "hold thread SyncThread of A",
      `hold thread ([A-Za-z]+) of ${server}`,
      ([thread, target]) => ({ do: "hold thread", thread, server: target }),
    ],
    [
      "release thread SyncThread of A",
      `release thread ([A-Za-z]+) of ${server}`,
      ([thread, target]) => ({ do: "release thread", thread, server: target }),
    ],
    [
      "break at Learner.syncWithLeader after setCurrentEpoch on A",
      String.raw`break at ${method}(?: ((?:before|after) \w+|line \d{1,5}))? on ${server}`,
      ([name, at, target]) => step.breakAt({ method: name, ...(at === undefined ? {} : { at }) }, target),
    ],
    [
      "fail FileTxnLog.commit on A with IOException",
      String.raw`fail ${method}(?: (before \w+))? on ${server} with IOException(?: (after a short write))?`,
      ([name, at, target, how]) =>
        step.breakAt(
          parseFailure(
            { method: name, ...(at === undefined ? {} : { at }) },
            (how ?? "at once") as DiskFailure,
          ),
          target,
        ),
    ],
    [
      "wait for break on A",
      `wait for break(?: on ${server})?${orTime}`,
      ([target, time]) => step.awaitBreak(target ?? "all", optionalTime(time)),
    ],
    ["continue A", `continue(?: ${server})?`, ([target]) => step.continueOn(target ?? "all")],
    [
      "wait for ACK from A to L or 5s",
      `wait for ${messages}${orTime}`,
      (parts) => ({ do: "await message", ...selection(parts), ...step.waitLimit(optionalTime(parts[3])) }),
    ],
    [
      "wait until A serves",
      `wait until ${server} (leads|follows|serves|is down)${orTime}`,
      ([target, role, time]) => step.awaitRole(target, role as AwaitedRole, optionalTime(time)),
    ],
    [
      "wait for answer 1",
      String.raw`wait for answer (\d+)${orTime}`,
      ([number, time]) => step.awaitResponse(Number(number), optionalTime(time)),
    ],
    [
      "wait until quiet",
      `wait until quiet${orTime}`,
      ([time]) => ({ do: "await quiet", ...step.waitLimit(optionalTime(time)) }),
    ],
    ["wait 200ms", String.raw`wait (\S+)`, ([time]) => step.sleep(parseTime(time))],
    ["write at A", `write at ${server}`, ([target]) => ({ do: "write", server: target })],
    ["overwrite at A", `overwrite at ${server}`, ([target]) => ({ do: "overwrite", server: target })],
    ["read at A", `read at ${server}`, ([target]) => ({ do: "read", server: target })],
    ["connect at A", `connect at ${server}`, ([target]) => ({ do: "connect", server: target })],
    ["send at A", `send at ${server}`, ([target]) => ({ do: "send", server: target })],
    ["expire all", "expire (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "expire", session })],
    ["disconnect all", "disconnect (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "disconnect", session })],
    ["lose-reply all", "lose-reply (all|0x[0-9a-f]{1,16})", ([session]) => ({ do: "lose-reply", session })],
    ["heal", "heal", () => ({ do: "heal" })],
    ["end", "end", () => step.end],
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
  const inMessages = text
    .trim()
    // Older schedules say "server-1".
    .replaceAll(/\bserver-(?=\d)/g, "s")
    .replaceAll(/(\w+) at /g, (words, action: string) =>
      triggers.has(action) ? `${triggers.get(action)} from all to ` : words,
    );
  for (const [, pattern, parse] of forms) {
    const match = new RegExp(`^${pattern}$`).exec(inMessages);
    if (match !== null) return parse(match.slice(1) as unknown as Parts);
  }
  const firstWord = (words: string): string => words.split(" ")[0]!;
  const others = faults
    .slice(1, -1)
    .split("|")
    .map((kind) => `${kind} leader`);
  const examples = [...new Set([...forms.map(([example]) => example), ...others])];
  const word = nearest(firstWord(inMessages), examples.map(firstWord));
  const alike =
    word === undefined
      ? ["kill leader", "wait 2s", "heal"]
      : examples.filter((each) => firstWord(each) === word);
  throw new InputError(
    `'${text}' is not a step`,
    `expected a step such as '${alike.join("' or '")}'; see docs/schedules.md`,
  );
}

/** The inverse of `parseStep`. */
export function formatStep(given: ScheduleStep): string {
  const or = "orMs" in given ? ` or ${formatDuration(given.orMs)}` : "";
  switch (given.do) {
    case "program":
      return formatProgramStep(given);
    case "fault":
      return formatFault(given);
    case "undo":
      if (given.kinds.length > 1) return `start ${given.server}`;
      return `${given.kinds[0] === "pause" ? "resume" : `undo ${given.kinds.join()}`} ${given.server}`;
    case "hold":
      return `${given.instead === "cut" ? "cut at" : (given.instead ?? "hold")} ${formatSelection(given)}`;
    case "release":
    case "pass":
      return `${given.do} ${formatSelection(given)}`;
    case "await message":
      return `wait for ${formatSelection(given)}${or}`;
    case "hold thread":
    case "release thread":
      return `${given.do} ${given.thread} of ${given.server}`;
    case "break":
      return formatBreakpoint(given.breakpoint, given.server);
    case "await break":
      return `wait for break${given.server === "all" ? "" : ` on ${given.server}`}${or}`;
    case "continue":
      return given.server === "all" ? "continue" : `continue ${given.server}`;
    case "await role":
      return `wait until ${given.server} ${given.role}${or}`;
    case "write":
    case "overwrite":
    case "connect":
    case "send":
    case "read":
      return `${given.do} at ${given.server}`;
    case "await answer":
      return `wait for answer ${given.number}${or}`;
    case "await quiet":
      return `wait until quiet${or}`;
    case "expire":
    case "disconnect":
    case "lose-reply":
      return `${given.do} ${given.session}`;
    case "sleep":
      return `wait ${formatDuration(given.ms)}`;
    default:
      return given.do;
  }
}

function parseFault(kind: StepFault, target: string, rest: string | undefined): ScheduleStep {
  if (rest === undefined) return step.fault(kind, target);
  const { word, percent, modes = [], example } = argumentsOfFaults[kind] ?? {};
  if (modes.includes(rest)) return { do: "fault", kind, server: target, mode: rest };
  const [, amount] = new RegExp(String.raw`^${word} (\S+)$`).exec(rest) ?? [];
  if (word !== undefined && amount !== undefined) {
    if (percent === undefined) {
      const isBack = kind === "clock" && amount.startsWith("-");
      return step.fault(kind, target, isBack ? -parseTime(amount.slice(1)) : parseTime(amount));
    }
    const share = Number(/^(\d+)%$/.exec(amount)?.[1]);
    if (share >= percent[0] && share <= percent[1]) return step.fault(kind, target, share);
  }
  const expected = example === undefined ? "nothing" : `words such as '${example}'`;
  throw new InputError(`'${kind} ${target} ${rest}' is not a step`, `expected ${expected} after the server`);
}

function formatFault({ kind, server: target, amount, mode }: FaultStep): string {
  if (kind === "command") return kind;
  const { word, percent } = argumentsOfFaults[kind] ?? {};
  const how =
    amount === undefined ? mode : `${word} ${percent === undefined ? formatDuration(amount) : `${amount}%`}`;
  return how === undefined ? `${kind} ${target}` : `${kind} ${target} ${how}`;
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
