/* Gives each call on a lock its lock and its owner, as a reading says. */
import type { Event, Json } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import type { PairedHistory } from "../operations.ts";
import { Clients } from "./clients.ts";
import {
  type Column,
  type LockRequest,
  columnFor,
  columnsIn,
  fenceColumnOf,
  lockRequestsOf,
  ownerIn,
} from "./lock-requests.ts";
import type { Reading } from "./reading.ts";

/** A call in the form that the locks take. The owner null may be anybody. */
export interface NamedRequest {
  readonly request: LockRequest;
  readonly key: Json | undefined;
  readonly argument: { readonly lock?: Json; readonly owner?: Json; readonly permits: Json };
  readonly result: Json | undefined;
}

export function nameRequests(history: PairedHistory, reading: Reading): readonly NamedRequest[] {
  const requests = lockRequestsOf(history);
  const keys = reading.key === "none" ? [] : keysOf(requests, reading.key);
  const owners = ownersOf(requests, reading, new Clients(history.events));
  const answered = columnsIn(requests.map((request) => request.answered));
  const fenceColumn = fenceColumnOf(requests);
  const permitsColumn = columnFor("permits", answered.union(columnsIn(requests.map(({ asked }) => asked))));

  return requests.map((request, at) => {
    const { asked, answered: response, result } = request;
    const argument: { lock?: Json; owner?: Json; permits: Json } = {
      permits: (permitsColumn && (response[permitsColumn] ?? asked[permitsColumn])) ?? 1,
    };
    if (keys[at] !== undefined) argument.lock = keys[at];
    if (owners[at] !== undefined) argument.owner = owners[at];
    // A token that the client has chosen is no fencing token.
    const fence =
      fenceColumn && response[fenceColumn] !== asked[fenceColumn] ? response[fenceColumn] : undefined;
    return {
      request,
      key: keys[at],
      argument,
      result: result === undefined ? result : fence === undefined || { fence },
    };
  });
}

/** A release that names no lock is about the one that its process has named last. */
function keysOf(requests: readonly LockRequest[], column: Column): readonly Json[] {
  const latest = new Map<Event["process"], Json>();
  return requests.map(({ process, isAcquire, asked }) => {
    const key = asked[column] ?? (isAcquire ? undefined : latest.get(process)) ?? null;
    latest.set(process, key);
    return key;
  });
}

function ownersOf(
  requests: readonly LockRequest[],
  { owner, succession }: Reading,
  clients: Clients,
): readonly Json[] {
  if (owner === undefined) return [];
  const firstProcesses = clients.clientsBy(succession);
  // Without a rule, any later process may release what a process held when it ended.
  const callers = requests.map(({ process }) =>
    succession === "unknown" && clients.mayBeContinued(process) ? null : firstProcesses.get(process)!,
  );
  if (owner === "process" || owner === "client") return callers;
  return ownersInColumn(requests, owner, callers).map(
    (named, at) =>
      named ??
      (callers[at] === null || (succession === "unknown" && !requests[at]!.isAcquire)
        ? null
        : { client: callers[at]! }),
  );
}

/**
 * A call that names no owner gets that of another call with the same value, or else one that its process or its
 * client has named. A client may change its name. So a release prefers the name before it, and an acquire the one after it.
 */
function ownersInColumn(
  requests: readonly LockRequest[],
  column: Column,
  callers: readonly (Event["process"] | null)[],
): readonly (Json | undefined)[] {
  const named = requests.map((request) => ownerIn(request, column));
  if (!named.includes(undefined)) return named;

  const nearestOf = (users: readonly Event["process"][]): readonly (Json | undefined)[] => {
    const uses = users.map((process, at) => ({ process, owner: named[at] }));
    const [previous, next] = [latestOwners(uses), latestOwners(uses.toReversed()).toReversed()];
    return requests.map(({ isAcquire }, at) =>
      isAcquire ? (next[at] ?? previous[at]) : (previous[at] ?? next[at]),
    );
  };
  const ofProcess = nearestOf(requests.map(({ process }) => process));
  const ofClient = nearestOf(requests.map(({ process }, at) => callers[at] ?? process));
  const byValue = ownersByValue(requests, named);
  return requests.map(
    ({ asked }, at) =>
      named[at] ??
      (asked.value === undefined ? undefined : byValue.get(identityOf(asked.value))) ??
      ofProcess[at] ??
      ofClient[at],
  );
}

/** Only a value that always comes with one owner stands for it. */
function ownersByValue(
  requests: readonly LockRequest[],
  named: readonly (Json | undefined)[],
): ReadonlyMap<string | number, Json> {
  const byValue = new Map<string | number, Json>();
  for (const [at, { asked }] of requests.entries()) {
    const owner = named[at];
    if (owner === undefined || asked.value === undefined) continue;
    if (identityOf(byValue.getOrInsert(identityOf(asked.value), owner)) !== identityOf(owner))
      return new Map();
  }
  return new Set(byValue.values().map(identityOf)).size > 1 ? byValue : new Map();
}

/** For each call: the last owner that its process has named up to there. */
function latestOwners(
  uses: readonly { readonly process: Event["process"]; readonly owner: Json | undefined }[],
): readonly (Json | undefined)[] {
  const byProcess = new Map<Event["process"], Json>();
  return uses.map(({ process, owner }) => {
    if (owner !== undefined) byProcess.set(process, owner);
    return byProcess.get(process);
  });
}
