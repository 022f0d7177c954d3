import type { Fault, FaultKind, Link, ServerName } from "../../clusters/index.ts";
import { InputError, messageTypes, type MessageEvent, type MessageType } from "../../model/index.ts";
import { between } from "./links.ts";
import { parseDurationMs } from "../terminal/command-line.ts";

/**
 * One step of a script, which runs its steps in sequence and can wait for the servers to act.
 *
 * Servers are `server-2`, `leader` (the leader at that moment), or letters that are assigned when the script begins: `L` is
 * the leader, and `A`, `B`, ... are the others in their order.
 */
export type ScheduleStep =
  | { readonly do: "fault"; readonly kind: StepFault; readonly server: string; readonly delayMs: number }
  | { readonly do: "undo"; readonly kinds: readonly StepFault[]; readonly server: string }
  | ({ readonly do: "hold"; readonly instead?: "drop" | "cut" } & MessageSelection)
  | ({ readonly do: "release" } & MessageSelection)
  | ({ readonly do: "await message" } & MessageSelection & Patience)
  | { readonly do: "hold thread" | "release thread"; readonly thread: string; readonly server: string }
  | ({ readonly do: "pass" } & MessageSelection)
  | { readonly do: "release all" }
  | { readonly do: "heal" }
  | ({ readonly do: "await role"; readonly server: string; readonly role: AwaitedRole } & Patience)
  | { readonly do: "errand"; readonly what: "write" | "read"; readonly server: string }
  | ({ readonly do: "await errand"; readonly number: number } & Patience)
  | ({ readonly do: "await quiet" } & Patience)
  | { readonly do: "sleep"; readonly ms: number }
  | { readonly do: "end" };

/** Messages of these types from one server to another; `all` stands for every server. */
export interface MessageSelection {
  readonly types: readonly MessageType[];
  /** Hexadecimal, without 0x. By default, any. */
  readonly zxid?: string;
  readonly from: string;
  readonly to: string;
}

interface Patience {
  /** After this time, the script stops waiting and continues. By default, it ends there. */
  readonly orMs?: number;
}

/** `serves`: as a leader or a follower; `is down`: does not answer, or looks for a leader. */
export type AwaitedRole = "leads" | "follows" | "serves" | "is down";

export type StepFault = FaultKind &
  ("kill" | "pause" | "power-cut" | "disk-full" | "disk-error" | "slow-disk" | "partition" | "reset");

const stepFaults: readonly StepFault[] = [
  "kill",
  "pause",
  "power-cut",
  "disk-full",
  "disk-error",
  "slow-disk",
  "partition",
  "reset",
];

const server = String.raw`(server-\d|leader|[A-Z])`;
const messages = String.raw`([A-Z,]+(?: \d{1,9}:\d{1,9})?) from ${server.replace(")", "|all)")} to ${server.replace(")", "|all)")}`;

const orTime = String.raw`(?: or (\S+))?`;

/** How long an fsync takes on a slow disk by default. */
const slowDiskMs = 5000;

const forms: readonly (readonly [form: RegExp, step: (parts: readonly string[]) => ScheduleStep])[] = [
  [
    new RegExp(`^(${stepFaults.join("|")}) ${server}(?: by (\\S+))?$`),
    ([kind, target, by]) => ({
      do: "fault",
      kind: kind as StepFault,
      server: target!,
      delayMs: by === undefined ? slowDiskMs : timeOf(by),
    }),
  ],
  [new RegExp(`^start ${server}$`), ([target]) => undo(["kill", "power-cut"], target!)],
  [new RegExp(`^resume ${server}$`), ([target]) => undo(["pause"], target!)],
  [
    new RegExp(`^undo (${stepFaults.join("|")}) ${server}$`),
    ([kind, target]) => undo([kind as StepFault], target!),
  ],
  [/^heal$/, () => ({ do: "heal" })],
  [new RegExp(`^hold ${messages}$`), (parts) => ({ do: "hold", ...selection(parts) })],
  [new RegExp(`^drop ${messages}$`), (parts) => ({ do: "hold", instead: "drop", ...selection(parts) })],
  [new RegExp(`^cut at ${messages}$`), (parts) => ({ do: "hold", instead: "cut", ...selection(parts) })],
  [new RegExp(`^release ${messages}$`), (parts) => ({ do: "release", ...selection(parts) })],
  [new RegExp(`^pass ${messages}$`), (parts) => ({ do: "pass", ...selection(parts) })],
  [/^release all$/, () => ({ do: "release all" })],
  [
    new RegExp(`^(hold|release) thread ([A-Za-z]+) of ${server}$`),
    ([what, thread, target]) => ({
      do: what === "hold" ? "hold thread" : "release thread",
      thread: thread!,
      server: target!,
    }),
  ],
  [
    new RegExp(`^wait for ${messages}${orTime}$`),
    (parts) => ({ do: "await message", ...selection(parts), ...patience(parts[3]) }),
  ],
  [
    new RegExp(`^wait until ${server} (leads|follows|serves|is down)${orTime}$`),
    ([target, role, time]) => ({
      do: "await role",
      server: target!,
      role: role as AwaitedRole,
      ...patience(time),
    }),
  ],
  [
    new RegExp(`^(write|read) at ${server}$`),
    ([what, target]) => ({ do: "errand", what: what as "write" | "read", server: target! }),
  ],
  [
    new RegExp(`^wait for answer (\\d+)${orTime}$`),
    ([number, time]) => ({ do: "await errand", number: Number(number), ...patience(time) }),
  ],
  [new RegExp(`^wait until quiet${orTime}$`), ([time]) => ({ do: "await quiet", ...patience(time) })],
  [/^wait (\S+)$/, ([time]) => ({ do: "sleep", ms: timeOf(time!) })],
  [/^end$/, () => ({ do: "end" })],
];

/** For help and hints: one line per form. */
const stepHelp: readonly string[] = [
  `${stepFaults.join(" | ")} SERVER [by 5s]`,
  "start SERVER | resume SERVER | undo FAULT SERVER | heal",
  "hold TYPES from SERVER to SERVER | release TYPES from SERVER to SERVER | release all",
  "pass | drop | cut at TYPES [1:5] from SERVER to SERVER",
  "write at SERVER | read at SERVER | wait for answer 1 | wait until quiet",
  "hold thread SyncThread of SERVER | release thread SyncThread of SERVER",
  "wait for TYPES from SERVER to SERVER | wait until SERVER leads | follows | serves | is down",
  "wait 200ms | wait ... or 200ms | end",
];

/** The actions of the model of Zab, and the message that makes a server take each. */
const triggers: ReadonlyMap<string, MessageType> = new Map([
  ["LeaderProcessCEPOCH", "FOLLOWERINFO"],
  ["FollowerProcessNEWEPOCH", "LEADERINFO"],
  ["LeaderProcessACKEPOCH", "ACKEPOCH"],
  ["FollowerProcessNEWLEADER", "NEWLEADER"],
  ["LeaderProcessACKLD", "ACK"],
  ["FollowerProcessCOMMITLD", "UPTODATE"],
  ["FollowerProcessPROPOSE", "PROPOSAL"],
  ["LeaderProcessACK", "ACK"],
  ["FollowerProcessCOMMIT", "COMMIT"],
]);

/** Throws InputError if the text is not a valid step. */
export function parseStep(text: string): ScheduleStep {
  const inMessages = text
    .trim()
    .replaceAll(/(\w+) at /g, (words, action: string) =>
      triggers.has(action) ? `${triggers.get(action)} from all to ` : words,
    );
  for (const [form, step] of forms) {
    const match = form.exec(inMessages);
    if (match !== null) return step(match.slice(1));
  }
  throw new InputError(`'${text}' is not a step`, `expected one of: ${stepHelp.join("; ")}`);
}

function timeOf(text: string): number {
  try {
    return parseDurationMs(text);
  } catch (error) {
    throw new InputError(`'${text}' is not a time`, error instanceof Error ? error.message : "", error);
  }
}

function patience(time: string | undefined): { readonly orMs?: number } {
  return time === undefined ? {} : { orMs: timeOf(time) };
}

function undo(kinds: readonly StepFault[], target: string): ScheduleStep {
  return { do: "undo", kinds, server: target };
}

function selection([which = "", from = "", to = ""]: readonly string[]): MessageSelection {
  const [types = "", epoch, counter = ""] = which.split(/[ :]/);
  const zxid = epoch === undefined ? {} : { zxid: ((BigInt(epoch) << 32n) + BigInt(counter)).toString(16) };
  const named = types.split(",");
  const unknown = named.find((type) => !messageTypes.includes(type as MessageType));
  if (unknown === undefined) return { types: named as MessageType[], ...zxid, from, to };
  throw new InputError(`unknown message type '${unknown}'`, `there are: ${messageTypes.join(", ")}`);
}

/** Whether a message has one of the selected types, and the selected zxid. */
export function isSelected(
  { types, zxid }: Pick<MessageSelection, "types" | "zxid">,
  event: MessageEvent,
): boolean {
  return (
    event.type !== undefined && types.includes(event.type) && (zxid === undefined || zxid === event.zxid)
  );
}

/** True for steps that pick single messages, which only the interposer beside real servers can do. */
export function needsInterposer(step: ScheduleStep): boolean {
  return step.do === "pass" || "instead" in step || "zxid" in step;
}

/** The kind of fault that a cluster has to prepare for this step; undefined for steps without a fault. */
export function kindOfStep(step: ScheduleStep): FaultKind | undefined {
  if (step.do === "fault") return step.kind;
  if (step.do === "hold thread") return "hold-thread";
  return step.do === "hold" ? "hold" : undefined;
}

/** The fault that a step means, once its servers are known. */
export function faultOfStep(
  { kind, delayMs }: Extract<ScheduleStep, { do: "fault" }>,
  target: ServerName,
  servers: readonly ServerName[],
): Fault {
  const hit = { servers: [target] };
  switch (kind) {
    case "partition":
      return { kind, cuts: between([target], servers) };
    case "reset":
      return { kind, links: between([target], servers) };
    case "disk-error":
      return { kind, ...hit, operation: "write" };
    case "slow-disk":
      return { kind, ...hit, delayMs };
    default:
      return { kind, ...hit };
  }
}

/** Every link from one of the first servers to one of the others. */
export function linksBetween(from: readonly ServerName[], to: readonly ServerName[]): readonly Link[] {
  return from.flatMap((sender) =>
    to.filter((receiver) => receiver !== sender).map((receiver): Link => [sender, receiver]),
  );
}
