import type { Json } from "../../../model/index.ts";
import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { type Sentences, type OperationReference, nameOf } from "./words.ts";

/** The first place, such as "stat.mzxid", at which a value is not the expected one. */
export type ValueDifference =
  | { place: string; expected: Json; found?: Json | undefined }
  | { place: string; length: number; expectedLength: number }
  | { place: string; missing: string }
  | { place: string; extra: string }
  | { place: string; hasDuplicate: true };

/** A transaction and its request, or its type if no request is known. */
type Logged = { cause: OperationReference | string; zxid: Zxid };

/** The details of findings about a history beside the servers' transaction logs. */
export interface ResponseDetails {
  "wrong-transaction": { logged: Logged; difference: ValueDifference };
  "session-not-upgraded": { logged: Logged; error: string };
  "logged-after-session-end": { logged: Logged };
  "logged-without-request": { logged: Logged; op: string; path: string };
  "wrong-collection": {
    logged: Logged;
    path: string;
    why: "absent" | "parent" | "unused" | "persistent" | { ageMs: number; ttlMs: number };
  };
  "late-collection": ResponseDetails["wrong-collection"];
  "uncommitted-zxid": { answered: OperationReference };
}

/** Their sentences. */
export const responseSentences: Sentences<ResponseDetails> = {
  "wrong-transaction": ({ logged, difference }) => `${loggedWith(logged)} ${showDifference(difference)}`,
  "session-not-upgraded": ({ logged, error }) =>
    `${loggedWith(logged)} ${error}, as if its server had not made the local session global`,
  "logged-after-session-end": ({ logged }) =>
    `${loggedWith(logged)} a change, although its session had ended`,
  "logged-without-request": ({ logged, op, path }) =>
    `${loggedWith(logged)} ${op} ${path}, which no client had requested`,
  "wrong-collection": ({ logged, path, why }) =>
    `${loggedWith(logged)} the deletion of ${path}, which ` +
    (typeof why === "string"
      ? reasonsToKeep[why]
      : `is ${why.ageMs} ms old and has a TTL of ${why.ttlMs} ms`),
  "late-collection": (details) =>
    `${responseSentences["wrong-collection"](details)}; it was due before its last write`,
  "uncommitted-zxid": ({ answered }) =>
    `${answeredWith(answered)} a zxid that the ensemble has not committed`,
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
