import { isStat } from "../../history/events.ts";
import { type Json, type JsonObject, isRecord } from "../../json.ts";
import { servingRoles } from "./codes.ts";
import { partErrorSpellings } from "./error-spellings.ts";
import {
  type Spellings,
  integerText,
  modeSpellings,
  statFieldSpellings,
  statFields,
  watchModeSpellings,
  watcherKindSpellings,
} from "./spellings.ts";

/** Each is worded so that it completes an error: "expected path to be text". */
export type FieldKind =
  | "text"
  | "text or null"
  | "true or false"
  | "true, false or null"
  | "leader, follower, observer or standalone"
  | "integer"
  | "a session"
  | "whole"
  | "a list of text"
  | "a list of objects with whole numbers"
  | "a list of entries {permissions, scheme, id}"
  | "a list of entries {scheme, id}"
  | "a list"
  | "a list of results"
  | "a list of operations"
  | "a create mode"
  | "persistent or persistent-recursive"
  | "a kind of watch"
  | "an error of ZooKeeper";

interface KindRules {
  /** True for the form that zabcheck writes, and that checkers read. */
  readonly is: (value: Json | undefined) => boolean;
  /** That form of a value that a client gives. It returns any other value as it is. */
  readonly read?: (value: Json) => Json;
}

const isText = (value: Json | undefined): boolean => typeof value === "string";

function listOf(is: (value: Json) => boolean): KindRules["is"] {
  return (value) => Array.isArray(value) && value.every(is);
}

function oneOf(spellings: Spellings<string>): KindRules {
  return {
    is: (value) => typeof value === "string" && spellings.get(value) === value,
    read: (value) => spellings.get(value as string) ?? value,
  };
}

export const fieldKinds: { readonly [kind in FieldKind]: KindRules } = {
  text: { is: isText },
  "text or null": { is: (value) => isText(value) || value === null },
  "true or false": { is: (value) => typeof value === "boolean" },
  "true, false or null": { is: (value) => typeof value === "boolean" || value === null },
  "leader, follower, observer or standalone": { is: (value) => servingRoles.some((role) => role === value) },
  integer: { is: Number.isSafeInteger, read: readInteger },
  "a session": { is: isText, read: readSession },
  whole: { is: isWholeStat, read: readStat },
  "a list of text": { is: listOf(isText) },
  "a list of objects with whole numbers": {
    is: listOf((each) => isRecord(each) && Object.values(each).every(Number.isSafeInteger)),
  },
  "a list of entries {permissions, scheme, id}": {
    is: listOf((entry) => isIdentity(entry) && Number.isSafeInteger(entry["permissions"])),
    read: (value) => (Array.isArray(value) ? value.map(readAclEntry) : value),
  },
  "a list of entries {scheme, id}": { is: listOf(isIdentity) },
  "a list": { is: Array.isArray },
  "a list of results": { is: listOf((each) => isRecord(each) && isText(each["op"])) },
  "a list of operations": { is: Array.isArray },
  "a create mode": oneOf(modeSpellings),
  "persistent or persistent-recursive": oneOf(watchModeSpellings),
  "a kind of watch": oneOf(watcherKindSpellings),
  "an error of ZooKeeper": oneOf(partErrorSpellings),
};

function isIdentity(value: Json): value is JsonObject {
  return isRecord(value) && isText(value["scheme"]) && isText(value["id"]);
}

function isWholeStat(value: Json | undefined): boolean {
  return isStat(value) && value.ephemeralOwner.startsWith("0x");
}

/** The first field of a Stat that is missing or wrong. */
export function wrongStatField(stat: JsonObject): string | undefined {
  return statFields.find((name) =>
    name === "ephemeralOwner" ? !String(stat[name]).startsWith("0x") : !Number.isSafeInteger(stat[name]),
  );
}

/** The value of an integer that may be given as text. */
function bigIntegerOf(value: Json): bigint | undefined {
  if (typeof value !== "number" && typeof value !== "string") return undefined;
  const text = String(value);
  if (!integerText.test(text)) return undefined;
  return text.startsWith("-") ? -BigInt(text.slice(1)) : BigInt(text);
}

export function readInteger(value: Json): Json {
  const integer = typeof value === "string" ? bigIntegerOf(value) : undefined;
  if (integer === undefined) return value;
  // Java prints -1 as 0xffffffffffffffff.
  const number = Number(integer < 2n ** 64n && integer > 0n ? BigInt.asIntN(64, integer) : integer);
  return Number.isSafeInteger(number) ? number : value;
}

export function isWrittenSession(value: Json): boolean {
  return value === "0x0" || (typeof value === "string" && /^0x[1-9a-f][\da-f]*$/.test(value));
}

/** A session's id in hex, without a sign: Java's are negative from server 128 on. A name stays. */
export function readSession(value: Json): Json {
  if (isWrittenSession(value)) return value;
  const id = bigIntegerOf(value);
  if (id === undefined || id < -(2n ** 63n) || id >= 2n ** 64n) return value;
  return `0x${BigInt.asUintN(64, id).toString(16)}`;
}

export function readStat(value: Json): Json {
  if (isStat(value) && isWrittenSession(value.ephemeralOwner)) return value;
  const isTuple = Array.isArray(value) && value.length === statFields.length;
  if (!isTuple && !isRecord(value)) return value;

  const stat: Record<string, Json> = {};
  for (const [key, field] of Object.entries(value as JsonObject)) {
    const name = isTuple ? statFields[Number(key)] : statFieldSpellings.get(key);
    // kazoo's `owner_session_id` is None for a persistent znode.
    if (name === "ephemeralOwner") stat[name] = readSession(field ?? 0);
    else if (name !== undefined) stat[name] = readInteger(field);
  }
  return stat;
}

/** Java has {perms, id: {scheme, id}}, and kazoo's tuples become [perms, [scheme, id]]. */
function readAclEntry(entry: Json): Json {
  if (Array.isArray(entry) && Array.isArray(entry[1])) {
    const [permissions, [scheme = null, id = null]] = entry as [Json, Json[]];
    return { permissions, scheme, id };
  }
  if (!isRecord(entry) || entry["perms"] === undefined) return entry;
  const { scheme = null, id = null } = isRecord(entry["id"]) ? entry["id"] : entry;
  return { permissions: entry["perms"], scheme, id };
}
