/*
 * Which column names the lock, and which its owner? In `acquire "a"`, the "a" may name either, or only this call.
 * A meaning is ruled out by how the values are used, or by a name that says what it is.
 */
import { InputError } from "../../../../model/errors.ts";
import type { CallForms, Event, Json } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import type { PairedHistory } from "../operations.ts";
import { Clients } from "./clients.ts";
import { isNamedAs } from "./field-names.ts";
import {
  type Column,
  type LockRequest,
  columnFor,
  columnsIn,
  fenceColumnOf,
  leaseOf,
  lockRequestsOf,
  ownerIn,
} from "./lock-requests.ts";
import type { KeySource, OwnerSource, Reading, StatedReading, Succession } from "./reading.ts";

export type LockNames = Pick<Reading, "key" | "owner" | "succession" | "likelihood">;

/** What a column can mean. It is *noise* if it names neither the lock nor the owner. */
interface Meanings {
  readonly column: Column;
  /** False if it looks like a new token for each acquire. */
  readonly isLikelyKey: boolean;
  readonly mayBeKey: boolean;
  readonly mayBeOwner: boolean;
  readonly mayBeNoise: boolean;
}

const readingsMax = 12;

/** The readings that fit, the likeliest first. Throws InputError for a stated field that no call has. */
export function lockNamesOf(
  history: PairedHistory,
  forms: CallForms,
  stated: StatedReading,
): readonly LockNames[] {
  const requests = lockRequestsOf(history);
  const clients = new Clients(history.events);
  const asked = columnsIn(requests.map((request) => request.asked));
  const all = asked.union(columnsIn(requests.map(({ answered }) => answered)));
  requireColumn("--key", stated.key, asked);
  requireColumn("--owner", stated.owner, all);

  // A response never renames its object, but it may be the first to name the owner.
  const hasOnlyPair = asked.has("pair") && asked.difference(new Set(["pair", "session"])).size === 0;
  const namedKey = stated.key ?? columnFor("lock", asked) ?? (hasOnlyPair ? "pair" : undefined);
  const namedOwner = stated.owner ?? columnFor("owner", all);
  const open = [...asked]
    .filter((column) => ![namedKey, namedOwner, columnFor("permits", asked)].includes(column as KeySource))
    .map((column) => meaningsOf(column, requests, clients));
  if (forms.hasPermits && open.some(({ column }) => column === "value")) refuseNumbers(history, requests);

  const successions = forms.hasOwners ? clients.successions : [];
  const readings = keysAmong(open, namedKey, stated).flatMap(({ key, likelihood }): readonly LockNames[] => {
    if (!forms.hasOwners) return [{ key, likelihood }];
    const owners =
      namedOwner === undefined
        ? [...ownersAmong(open.filter(({ column }) => column !== key)), ...leaseColumnsIn(requests)]
        : [namedOwner];
    return owners.flatMap((owner): readonly LockNames[] => {
      const needsClients = owner === "client" || (owner !== "process" && lacksOwners(requests, owner));
      if (!needsClients || successions.length === 0)
        return [{ key, owner: owner === "client" ? "process" : owner, likelihood }];
      const isWeaker = (rule: Succession): boolean => clients.isFallback(rule) && likelihood === "likely";
      return successions.map((succession) => ({
        key,
        owner,
        succession,
        likelihood: isWeaker(succession) ? "weaker" : likelihood,
      }));
    });
  });
  if (readings.length <= readingsMax * Math.max(1, successions.length)) return readings;
  throw new InputError(
    `any of ${open.map(({ column }) => column).join(", ")} may name the lock or its owner`,
    "choose with --key and --owner",
  );
}

/** The lease that a grant answers may be the owner: a field with such a name, or a text that a release repeats. */
function leaseColumnsIn(requests: readonly LockRequest[]): readonly OwnerSource[] {
  const leases = new Set<Json | undefined>(requests.flatMap((request) => leaseOf(request) ?? []));
  if (requests.some(({ asked }) => leases.has(asked.value))) return ["value"];

  const acquires = requests.filter(({ isAcquire }) => isAcquire);
  const granted = columnsIn(acquires.map(({ answered }) => answered));
  const column = columnFor("lease", granted.difference(columnsIn(acquires.map(({ asked }) => asked))));
  return column === undefined || column === fenceColumnOf(requests) ? [] : [column];
}

function lacksOwners(requests: readonly LockRequest[], column: Column): boolean {
  return requests.some((request) => ownerIn(request, column) === undefined);
}

function keysAmong(
  open: readonly Meanings[],
  named: KeySource | undefined,
  stated: StatedReading,
): readonly Pick<LockNames, "key" | "likelihood">[] {
  const likely = (key: Column | KeySource): Pick<LockNames, "key" | "likelihood"> => ({
    key: key as KeySource,
    likelihood: "likely",
  });
  if (stated.key !== undefined) return [likely(stated.key)];
  if (named !== undefined) return [likely(named), { key: "none", likelihood: "unlikely" }];
  const keys = open.filter(({ mayBeKey }) => mayBeKey);
  const certain = keys.filter(({ mayBeOwner, mayBeNoise }) => !mayBeOwner && !mayBeNoise);
  if (certain.length > 0) return certain.map(({ column }) => likely(column));
  // That each token is a lock of its own can only excuse a violation.
  return [
    likely("none"),
    ...keys.map(
      ({ column, isLikelyKey }) =>
        ({ key: column as KeySource, likelihood: isLikelyKey ? "likely" : "weaker" }) as const,
    ),
  ];
}

function ownersAmong(open: readonly Meanings[]): readonly OwnerSource[] {
  const owners = open.filter(({ mayBeOwner }) => mayBeOwner);
  const columns = owners.map(({ column }) => column as OwnerSource);
  return owners.every(({ mayBeNoise }) => mayBeNoise) ? [...columns, "client"] : columns;
}

/** How the processes use the values of a column. */
interface Usage {
  readonly values: number;
  readonly isInEachAcquire: boolean;
  /** Two processes acquire with one value, and neither continues the other. */
  readonly isShared: boolean;
  /** A process releases with a value that only others have acquired with. */
  readonly isHandedOver: boolean;
  /** A process has several values. It *returns* if it acquires with one again after another. */
  readonly changes: boolean;
  readonly returns: boolean;
  /** Each process counts its acquires up, as with a sequence number. */
  readonly counts: boolean;
  /** The number of values in releases, if none of them is in an acquire. */
  readonly unmatched: number;
}

function meaningsOf(column: Column, requests: readonly LockRequest[], clients: Clients): Meanings {
  const { values, isInEachAcquire, isShared, isHandedOver, changes, returns, counts, unmatched } = usageOf(
    column,
    requests,
    clients,
  );
  // Several threads may use one session, and a client gets a new one after an expiry.
  if (/^:?session/.test(column))
    return { column, isLikelyKey: false, mayBeKey: false, mayBeOwner: true, mayBeNoise: isShared || changes };
  if (values <= 1 || unmatched > 1 || (!isInEachAcquire && column !== "value"))
    return { column, isLikelyKey: false, mayBeKey: false, mayBeOwner: false, mayBeNoise: true };

  const mayBeOwner = !returns && !(isShared && changes) && column !== "pair";
  const isUnknownField = column.startsWith(":") && columnFor("lockOrOwner", [column]) === undefined;
  // A new token for each acquire need not be a new owner.
  const mayBeToken = changes && (mayBeOwner ? !isHandedOver : counts);
  return {
    column,
    isLikelyKey: isShared || isHandedOver || !changes || returns || column === "pair",
    mayBeKey:
      isInEachAcquire &&
      !isNamedAs("circumstance", column) &&
      (isShared || changes || !namesClients(column, requests)),
    mayBeOwner: mayBeOwner && isInEachAcquire,
    mayBeNoise:
      isUnknownField || mayBeToken || unmatched === 1 || !isInEachAcquire || (column === "pair" && !isShared),
  };
}

/** True if each value says that it is a client, as "node-1" does. */
function namesClients(column: Column, requests: readonly LockRequest[]): boolean {
  return requests.every(({ asked }) => {
    const value = asked[column];
    return (
      value === undefined ||
      (typeof value === "string" && /^:?(?:client|node|worker|process|thread|owner)[-_ ]?\d+$/i.test(value))
    );
  });
}

function usageOf(column: Column, requests: readonly LockRequest[], clients: Clients): Usage {
  type Value = string | number;
  const lastAcquirers = new Map<Value, Event["process"]>();
  const acquiredBy = new Map<Event["process"], { readonly all: Set<Value>; last: Value | undefined }>();
  const firstValues = new Map<Event["process"], Value>();
  const released = new Set<Value>();
  const usage = {
    isInEachAcquire: true,
    isShared: false,
    isHandedOver: false,
    changes: false,
    returns: false,
    counts: true,
  };
  for (const { process, isAcquire, asked } of requests) {
    usage.isInEachAcquire &&= !isAcquire || asked[column] !== undefined;
    if (asked[column] === undefined) continue;
    const value = identityOf(asked[column]);
    const other = lastAcquirers.get(value) ?? process;
    const isOthers = other !== process && !clients.mayContinue(other, process);
    usage.changes ||= firstValues.getOrInsert(process, value) !== value;
    if (!isAcquire) {
      usage.isHandedOver ||= isOthers;
      released.add(value);
      continue;
    }
    const own = acquiredBy.getOrInsertComputed(process, () => ({ all: new Set(), last: undefined }));
    usage.isShared ||= isOthers;
    usage.returns ||= own.last !== value && own.all.has(value);
    usage.counts &&= typeof value === "number" && (own.last === undefined || value > Number(own.last));
    own.all.add(value);
    own.last = value;
    lastAcquirers.set(value, process);
  }
  const values = released.union(lastAcquirers).size;
  return { ...usage, values, unmatched: released.isDisjointFrom(lastAcquirers) ? released.size : 0 };
}

function requireColumn(
  option: string,
  source: KeySource | OwnerSource | undefined,
  columns: ReadonlySet<Column>,
): void {
  if (source === undefined || ["none", "process", "client"].includes(source) || columns.has(source as Column))
    return;
  const known = columns.size === 0 ? "the calls have no values" : `the calls have ${[...columns].join(", ")}`;
  throw new InputError(`${option} ${source}: no call has that`, known);
}

function refuseNumbers(history: PairedHistory, requests: readonly LockRequest[]): void {
  const withValues = requests.filter(({ asked }) => asked.value !== undefined);
  if (!withValues.every(({ asked }) => Number.isInteger(asked.value) && Number(asked.value) > 0)) return;
  const request = withValues[0]!;
  const number = Number(request.asked.value);
  throw new InputError(
    `${history.locate(request.position)}: ${request.f} ${number} may mean permits or an owner`,
    `write {permits: ${number}}, or use --owner value`,
  );
}
