import { isRecord } from "../json.ts";
import { isEventType, isStat } from "./events.ts";

/** What a line of a history must contain, in the words of error messages. */
export const anEvent = "an event in JSON: {index, time, process, type, f, value}";

const shownCharactersMax = 40;

/** Says why a value is not an event, and what was expected; undefined if it is one. */
export function validateEvent(value: unknown): string | undefined {
  if (!isRecord(value)) return `this is not an object; expected ${anEvent}`;
  const { index, time, process, type, f } = value;
  if (!isCount(index)) return `index is ${show(index)}; expected a non-negative integer`;
  if (!Number.isSafeInteger(time)) return `time is ${show(time)}; expected an integer, nanoseconds`;
  // As in Jepsen, clients are numbered. Other processes have names, such as "faults".
  if (!isCount(process) && !isName(process)) {
    return `process is ${show(process)}; expected a non-negative integer or a name`;
  }
  if (!isEventType(type)) return `type is ${show(type)}; expected invoke, ok, fail or info`;
  if (!isName(f)) return `f is ${show(f)}; expected the operation's name`;
  if (value["value"] === undefined) return "value is missing; expected one, or null";
  return validateEvidence(value);
}

/** Checks the optional fields, in which a ZooKeeper client records what the server told it. */
function validateEvidence(event: Readonly<Record<string, unknown>>): string | undefined {
  const { zxid, xid, server, session, error, stat } = event;
  const problem =
    unlessInteger("zxid", zxid) ??
    unlessInteger("xid", xid) ??
    unlessText("server", server) ??
    unlessText("session", session) ??
    unlessText("error", error);
  if (problem !== undefined) return problem;
  if (stat === undefined || isStat(stat)) return undefined;
  return "stat is incomplete; expected ephemeralOwner in hex and ten integers";
}

function unlessInteger(name: string, value: unknown): string | undefined {
  return value === undefined || Number.isSafeInteger(value)
    ? undefined
    : `${name} is ${show(value)}; expected an integer`;
}

function unlessText(name: string, value: unknown): string | undefined {
  return value === undefined || typeof value === "string"
    ? undefined
    : `${name} is ${show(value)}; expected text`;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isName(value: unknown): boolean {
  return typeof value === "string" && value !== "";
}

/** A field's value for an error message. `JSON.stringify` returns undefined for a missing field. */
function show(value: unknown): string {
  const text = JSON.stringify(value) ?? "missing";
  return text.length <= shownCharactersMax ? text : `${text.slice(0, shownCharactersMax)}...`;
}
