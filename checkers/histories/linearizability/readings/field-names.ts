/* The names that tools commonly give to fields. */
import { lockFunction } from "../../../../model/index.ts";
import { roleOf } from "./functions.ts";
import type { StatedReading } from "./reading.ts";

/** Without case and separators, the most telling first. */
export const fieldNames: { readonly [meaning in Meaning]: readonly string[] } = {
  key: "key k name path object register counter set list queue stack group".split(" "),
  value: "value val v element item".split(" "),
  lock: "lock key resource mutex semaphore lockname lockid lockkey".split(" "),
  owner: "owner client holder ownerid clientid holderid".split(" "),
  lockOrOwner: ["name", "path"],
  fence: ["fence", "token", "fencingtoken"],
  lease: ["lease", "leaseid", "token"],
  permits: ["permits", "count"],
  success: "acquired granted locked released success ok".split(" "),
  // These say where or how a call was made, so they name no object.
  circumstance: "node server host replica session sessionid ttl timeout time timestamp".split(" "),
};

export type Meaning =
  | "key"
  | "value"
  | "lock"
  | "owner"
  | "lockOrOwner"
  | "fence"
  | "lease"
  | "permits"
  | "success"
  | "circumstance";

/** People write a field's name in any case, and with any separators. */
export function plainName(field: string): string {
  return field.toLowerCase().replaceAll(/[^a-z]/g, "");
}

export function isNamedAs(meaning: Meaning, field: string): boolean {
  return fieldNames[meaning].includes(plainName(field));
}

/** Tells a reader which fields beside an event's value belong to the call: those that were stated, and the common ones. */
export function fieldsOfCallsBy({
  key,
  owner,
  value,
}: StatedReading): (field: string, f?: string) => boolean {
  return (field, f) => {
    if ([key, owner, value].includes(`:${field}`)) return true;
    const isOfLock = isNamedAs("lock", field) || isNamedAs("owner", field) || isNamedAs("lockOrOwner", field);
    if (f === undefined) return isOfLock || isNamedAs("key", field);
    return lockFunction(f) === undefined ? roleOf(f) !== undefined && isNamedAs("key", field) : isOfLock;
  };
}
