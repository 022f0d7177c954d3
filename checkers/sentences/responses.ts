import type { Json } from "../../model/index.ts";
import { type Zxid, formatZxid } from "../../model/zxid.ts";
import { type Sentences, type OperationReference, nameOf, type Notice } from "./words.ts";

/** The first place, such as "stat.mzxid", at which a value is not the expected one. */
export type ValueDifference =
  | { place: string; expected: Json; found?: Json | undefined }
  | { place: string; length: number; expectedLength: number }
  | { place: string; missing: string }
  | { place: string; extra: string }
  | { place: string; hasDuplicate: true };

/** A transaction and its request, or its type if no request is known. */
type Logged = { cause: OperationReference | string; zxid: Zxid };

type WrongResult = { answered: OperationReference; difference: ValueDifference };

type WrongEvents = { before: OperationReference; missed?: Notice | undefined; sent?: Notice | undefined };

/** The details of findings about a history beside the servers' transaction logs. */
export interface ResponseDetails {
  "wrong-transaction": { logged: Logged; difference: ValueDifference };
  "session-not-upgraded": { logged: Logged; error: string };
  "logged-after-session-end": { logged: Logged };
  "ignored-quota": { logged: Logged };
  "wrong-collection": {
    logged: Logged;
    path: string;
    why: "absent" | "parent" | "unused" | "persistent" | { ageMs: number; ttlMs: number };
  };
  "wrong-read": WrongResult;
  "wrong-write-result": WrongResult;
  "foreign-watch": WrongResult;
  "multi-without-stat": WrongResult;
  "exists-without-permission": { answered: OperationReference };
  "half-removed-watch": { answered: OperationReference; removed: string };
  "uncommitted-zxid": { answered: OperationReference };
  "unlogged-refusal": { answered: OperationReference; error: string };
  "events-differ": WrongEvents;
  "wrong-child-watch": WrongEvents;
}

/** Their sentences. */
export const responseSentences: Sentences<ResponseDetails> = {
  "wrong-transaction": ({ logged, difference }) => `${loggedWith(logged)} ${showDifference(difference)}`,
  "session-not-upgraded": ({ logged, error }) =>
    `${loggedWith(logged)} ${error}, because its server had not made the local session global`,
  "logged-after-session-end": ({ logged }) =>
    `${loggedWith(logged)} a change, although its session had ended`,
  "ignored-quota": ({ logged }) => `${loggedWith(logged)} a change; expected QuotaExceeded`,
  "wrong-collection": ({ logged, path, why }) =>
    `${loggedWith(logged)} the deletion of ${path}, which ` +
    (typeof why === "string"
      ? reasonsToKeep[why]
      : `is ${why.ageMs} ms old and has a TTL of ${why.ttlMs} ms`),
  "wrong-read": wrongResult,
  "wrong-write-result": wrongResult,
  "foreign-watch": wrongResult,
  "multi-without-stat": wrongResult,
  "exists-without-permission": ({ answered }) =>
    `${answeredWith(answered)} a Stat, although the client may not read the znode`,
  "half-removed-watch": ({ answered, removed }) =>
    `${answeredWith(answered)} "ok" for the kind "${removed}", although its watch was persistent`,
  "uncommitted-zxid": ({ answered }) =>
    `${answeredWith(answered)} a zxid that the ensemble has not committed`,
  "unlogged-refusal": ({ answered, error }) => `${answeredWith(answered)} ${error}, which is not in the log`,
  "events-differ": wrongEvents,
  "wrong-child-watch": wrongEvents,
};

const shownCharactersMax = 120;

function shortened(text: string): string {
  return text.length <= shownCharactersMax ? text : `${text.slice(0, shownCharactersMax)}…`;
}

function showDifference(how: ValueDifference): string {
  const { place } = how;
  if ("length" in how) return `${how.length} ${place}; expected ${how.expectedLength}`;
  if ("missing" in how) return `${place} without ${how.missing}`;
  if ("extra" in how) return `${place} with ${how.extra}, which is not among them`;
  if ("hasDuplicate" in how) return `${place} with a duplicate`;
  const show = (value: Json): string =>
    place.endsWith("zxid") && typeof value === "number"
      ? formatZxid(value)
      : shortened(JSON.stringify(value));
  return how.found === undefined
    ? `no ${place}`
    : `${place} ${show(how.found)}; expected ${show(how.expected)}`;
}

function loggedWith({ cause, zxid }: Logged): string {
  return `For ${typeof cause === "string" ? cause : nameOf(cause)}, the leader logged ${formatZxid(zxid)} with`;
}

function answeredWith(answered: OperationReference): string {
  return `${answered.server} answered ${nameOf(answered)} at ${formatZxid(answered.zxid)} with`;
}

const reasonsToKeep = {
  absent: "does not exist",
  parent: "has children",
  unused: "never had a child",
  persistent: "is neither a container nor has a TTL",
};

function describeEvent({ type, path, zxid }: Notice): string {
  return `${type} ${path}${zxid < 0 ? "" : ` of ${formatZxid(zxid)}`}`;
}

function wrongResult({ answered, difference }: WrongResult): string {
  return `${answeredWith(answered)} ${showDifference(difference)}`;
}

function wrongEvents({ before, missed, sent }: WrongEvents): string {
  const who = `Before it answered ${nameOf(before)}, ${before.server}`;
  if (missed === undefined) return `${who} sent ${describeEvent(sent!)}, which no watch explains`;
  const instead = sent === undefined ? "" : `; it sent ${describeEvent(sent)} in its place`;
  return `${who} did not send ${describeEvent(missed)}${instead}`;
}
