import { compareNumbers } from "../../history/long-integers.ts";
import type { Json } from "../../json.ts";
import { type Alternation, type Capacity, withProjections } from "../projections.ts";
import type { Call, RecordedCall, SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import {
  lockFunctions,
  parseLockCall,
  type LockCall,
  unnamedLock,
  valuesNameIn,
  withPlainRefusals,
} from "./lock-calls.ts";

/*
 * Sequential specifications of mutexes and semaphores. A check has two phases. First `interpretLockCalls`
 * looks at the whole history, and rewrites each call so that it names its lock and its owner. Then `step`
 * judges one call at a time. For example, if each of two processes calls `acquire "/lock"`:
 *
 *     as recorded           as `step` gets it
 *     p1 acquire "/lock"    acquire {lock: "/lock", permits: 1, owner: 1}
 *     p2 acquire "/lock"    acquire {lock: "/lock", permits: 1, owner: 2}
 *
 * A `LockCall` and a state name locks and owners by JSON texts.
 *
 * Two words are close. A call `isRefused` if the lock answered "no". A specification's `refuse` rejects a
 * call that is malformed.
 */

/** What all locks have in common: how their calls are read, separated and shown. */
export const lockCalls: Required<
  Pick<SequentialSpecification<unknown>, "interpret" | "partition" | "readOnly" | "describeCall">
> = {
  interpret: interpretLockCalls,
  partition: ({ argument }) => {
    const lock = (argument as { readonly lock?: Json } | null)?.lock;
    return lock === undefined ? undefined : canonicalJson(lock);
  },
  readOnly: (call) => parseAlone(call)?.isRefused === true,
  describeCall: describeLockCall,
};

function describeLockCall(call: Call): string {
  const { lock, owner, permits } = parseAlone(call) ?? { lock: unnamedLock, owner: undefined, permits: 1 };
  const words = [call.f];
  if (lock !== unnamedLock) words.push(lock);
  if (permits !== 1) words.push(`(${permits} permits)`);
  if (owner !== undefined) words.push(`by ${owner}`);
  const response = call.result === undefined ? "?" : JSON.stringify(call.result);
  return `${words.join(" ")} -> ${response}`;
}

/**
 * A mutex without owners, as in Knossos: `acquire` needs it free, `release` needs it held. A call that was
 * answered `false` did nothing.
 */
export function mutex(initial: boolean = false): SequentialSpecification<boolean> {
  return {
    ...lockCalls,
    name: "mutex",
    refuse: (call) => refuseLockCall(call),
    initial,
    key: (held) => (held ? "held" : "free"),
    step: withProjections(
      (held, call) =>
        stepOfLock(held, call, ({ action }) => (held === (action === "acquire") ? undefined : !held)),
      permitsOf(1, 1),
      alternation,
    ),
    describeState: (held) => (held ? "held" : "free"),
  };
}

export interface MutexState {
  /** The owners as JSON texts, sorted. An owner appears once for each permit or acquire that it holds. */
  readonly holders: readonly string[];
  /** The greatest fencing token so far. It is a text if it is too long for a number. */
  readonly fence: number | string;
}

/** Decides whether an owner can get a number of permits in a state. */
type AcquireRule = (state: MutexState, owner: string, permits: number) => boolean;

export interface OwnedMutexOptions {
  /** Whether its owner may acquire it again; it then has to release it as often. */
  readonly isReentrant: boolean;
  readonly holders?: readonly string[];
}

/**
 * A mutex that only its owner can release. If calls name no owner, the owner is the process. If answers have
 * fencing tokens, each new owner's token is greater than all earlier ones, as in Hazelcast's FencedLock.
 */
export function ownedMutex({
  isReentrant,
  holders = [],
}: OwnedMutexOptions): SequentialSpecification<MutexState> {
  const mayAcquire: AcquireRule = (state, owner) => {
    if (state.holders.length === 0) return true;
    return isReentrant && state.holders.every((holder) => mayBeSameOwner(holder, owner));
  };
  return lockWithOwners(
    isReentrant ? "reentrant-mutex" : "owner-aware-mutex",
    holders,
    mayAcquire,
    ...(isReentrant ? [oneOwner] : [permitsOf(1, 1), oneOwner]),
  );
}

/** A semaphore with a number of permits. A holder can release only its own. */
export function semaphore(permits: number): SequentialSpecification<MutexState> {
  const mayAcquire: AcquireRule = ({ holders }, _owner, wanted) => holders.length + wanted <= permits;
  return {
    ...lockWithOwners("semaphore", [], mayAcquire, permitsOf(permits), permitsByOwner(permits)),
    refuse: (call) => refuseLockCall(call) ?? refuseNumber(call),
  };
}

function refuseNumber({ f, argument }: Call): string | undefined {
  if (typeof argument !== "number") return undefined;
  return `${f} ${argument} may mean permits or an owner: write {permits: ${argument}} or {owner: ${argument}}`;
}

function lockWithOwners(
  name: string,
  holders: readonly string[],
  mayAcquire: AcquireRule,
  ...holds: readonly Capacity[]
): SequentialSpecification<MutexState> {
  return {
    ...lockCalls,
    name,
    refuse: (call) => refuseLockCall(call),
    initial: { holders, fence: 0 },
    key: (state) => `${String(state.fence)} ${state.holders.join(" ")}`,
    step: withProjections(
      (state, call) =>
        stepOfLock(state, call, (lock) =>
          lock.action === "release" ? afterRelease(state, lock) : afterAcquire(state, lock, mayAcquire),
        ),
      ...holds,
    ),
    describeState: (state) => (state.holders.length === 0 ? "free" : `held by ${state.holders.join(", ")}`),
  };
}

function afterAcquire(
  state: MutexState,
  { owner = anybody, permits, fence }: LockCall,
  mayAcquire: AcquireRule,
): MutexState | undefined {
  if (!mayAcquire(state, owner, permits)) return undefined;
  if (fence !== undefined && isStaleFence(state, fence)) return undefined;

  const holders = [...state.holders, ...Array<string>(permits).fill(owner)].sort();
  return { holders, fence: fence ?? state.fence };
}

/** The first holder of a free lock needs a greater token. While the lock is held, the token may repeat. */
function isStaleFence(state: MutexState, fence: number | string): boolean {
  const isNewOwner = state.holders.length === 0;
  const order = compareNumbers(fence, state.fence);
  // For a token that is not a number, the order is NaN, so the token is never stale.
  return isNewOwner ? order <= 0 : order < 0;
}

function afterRelease(state: MutexState, { owner, permits }: LockCall): MutexState | undefined {
  let { holders } = state;
  for (let released = 0; released < permits; released++) {
    const remaining = withoutHolder(holders, owner);
    if (remaining === undefined) return undefined;
    holders = remaining;
  }
  return { ...state, holders };
}

/** The holders, minus one that matches the owner; undefined if none matches. */
export function withoutHolder(
  holders: readonly string[],
  owner: string = anybody,
): readonly string[] | undefined {
  // An exact match goes first. That saves an unknown holder for a later release by another owner.
  const exact = holders.indexOf(owner);
  const at = exact === -1 ? holders.findIndex((each) => mayBeSameOwner(each, owner)) : exact;
  return at === -1 ? undefined : holders.toSpliced(at, 1);
}

/** The holds of a lock, in the pools of each call. With `permits`, each call has that many. */
export function capacity(
  poolsOf: (lock: LockCall) => readonly string[],
  conflictIn: Capacity["conflictIn"],
  permits?: number,
): Capacity {
  const changeBy: Capacity["changeBy"] = (call) => {
    const lock = parseAlone(call);
    if (lock === undefined || lock.isRefused) return undefined;
    return { pools: poolsOf(lock), by: (lock.action === "acquire" ? 1 : -1) * (permits ?? lock.permits) };
  };
  return { kind: "capacity", changeBy, conflictIn };
}

function permitsOf(permits: number, eachCall?: number): Capacity {
  return capacity(
    () => ["all"],
    (holds) => ((holds.get("all") ?? 0) > permits ? ["all"] : []),
    eachCall,
  );
}

const alternation: Alternation<boolean> = {
  kind: "alternation",
  isHeldIn: (held) => held,
  actionOf(call) {
    const lock = parseAlone(call);
    return lock?.isRefused === false ? lock.action : undefined;
  },
};

const poolOfOwner = ({ owner = anybody }: LockCall): readonly string[] => (owner === anybody ? [] : [owner]);

const oneOwner: Capacity = capacity(poolOfOwner, (holds) => (holds.size > 1 ? [...holds.keys()] : []));

/** In one pool for all, an owner could release a permit twice, and so make room for later conflicts. */
function permitsByOwner(permits: number): Capacity {
  return capacity(poolOfOwner, (holds) =>
    holds.values().reduce((sum, each) => sum + each, 0) > permits ? [...holds.keys()] : [],
  );
}

/** An unknown owner. It matches every other, so that a gap in the history is not taken for a violation. */
export const anybody = "?";

function mayBeSameOwner(one: string, other: string): boolean {
  return one === other || one === anybody || other === anybody;
}

/** Parses a call without looking at the rest of the history. A plain value then names the owner. */
function parseAlone(call: Call): LockCall | undefined {
  return parseLockCall(call, "owner");
}

/**
 * Returns the states that can follow a call. `after` gives the state if the call succeeds, or undefined if it
 * cannot succeed. A refused call changes nothing, and neither does an unanswered call that cannot succeed.
 */
export function stepOfLock<State>(
  state: State,
  call: Call,
  after: (lock: LockCall) => State | undefined,
): readonly State[] {
  const lock = parseAlone(call);
  if (lock === undefined) return [];
  if (lock.isRefused) return [state];
  const next = after(lock);
  if (next !== undefined) return [next];
  return call.result === undefined ? [state] : [];
}

/** Refuses a call that is not about a lock, or that asks for reading on a lock without modes. */
export function refuseLockCall(
  call: Call,
  { mayShare = false }: { readonly mayShare?: boolean } = {},
): string | undefined {
  const lock = parseAlone(call);
  if (lock !== undefined && !Number.isInteger(lock.permits))
    return `${call.f} needs a whole number of permits, not ${lock.permits}`;
  if (lock !== undefined && (mayShare || lock.mode !== "read")) return undefined;

  const known = mayShare ? lockFunctions : ["acquire", "release"];
  return `there is no operation ${JSON.stringify(call.f)}, only ${known.join(", ")}`;
}

// The rest of this file is the first phase: `interpretLockCalls`, and the two ways in which it infers owners.

/** Infers the owner of a call that names none. Returns undefined if the owner may be anybody. */
type OwnerInference = (call: RecordedCall, index: number) => string | undefined;

/**
 * For a history in which no call names an owner: the process is the owner. What a process holds at an unanswered
 * call is an exception. Its client may continue as another process, and release the lock from there.
 */
function ownersFromProcesses(
  calls: readonly RecordedCall[],
  parsed: readonly (LockCall | undefined)[],
): OwnerInference {
  /** For each process: how much it holds, and since which call. */
  const stays = new Map<RecordedCall["process"], { held: number; since: number; hasCrashed: boolean }>();
  for (const [index, { process, result }] of calls.entries()) {
    const stay = stays.getOrInsertComputed(process, () => ({ held: 0, since: index, hasCrashed: false }));
    const { action, isRefused = true, permits = 0 } = parsed[index] ?? {};
    if (stay.held === 0 && !stay.hasCrashed) stay.since = index;
    stay.hasCrashed ||= result === undefined;
    if (!isRefused) stay.held = Math.max(0, stay.held + (action === "acquire" ? permits : -permits));
  }
  return ({ process }, index) => {
    const { since, hasCrashed } = stays.get(process)!;
    return hasCrashed && index >= since ? undefined : canonicalJson(process);
  };
}

/**
 * For a history in which some calls name owners. A call gets the owner of the last call with the same value,
 * or else an owner that its process has named. A process may change its name. So a release prefers the name
 * that the process used before, and an acquire prefers the name that the process uses next.
 */
function ownersFromOtherCalls(
  calls: readonly RecordedCall[],
  parsed: readonly (LockCall | undefined)[],
): OwnerInference {
  const byValue = new Map<Json, string>();
  for (const [index, { argument }] of calls.entries()) {
    const owner = parsed[index]?.owner;
    if (owner !== undefined && typeof argument === "string") byValue.set(argument, owner);
  }

  const uses = calls.map(({ process }, index) => ({ process, owner: parsed[index]?.owner }));
  const previous = latestOwners(uses);
  const next = latestOwners(uses.toReversed()).toReversed();
  return ({ argument }, index) => {
    const preferred = parsed[index]?.action === "release" ? previous[index] : next[index];
    return byValue.get(argument) ?? preferred ?? previous[index] ?? next[index];
  };
}

/** For each call: the last owner that its process has named up to there. */
function latestOwners(
  uses: readonly (Pick<RecordedCall, "process"> & Pick<LockCall, "owner">)[],
): readonly (string | undefined)[] {
  const byProcess = new Map<string, string>();
  return uses.map(({ process, owner }) => {
    if (owner !== undefined) byProcess.set(String(process), owner);
    return byProcess.get(String(process));
  });
}

/**
 * Rewrites each argument as `{lock, permits, owner}`, so that a call can be read without the others. A token
 * in the argument is dropped: the client has chosen it, so it is no fencing token that the lock has issued.
 */
function interpretLockCalls<Recorded extends RecordedCall>(
  recorded: readonly Recorded[],
): readonly Recorded[] {
  const calls = withPlainRefusals(recorded);
  const valuesName = valuesNameIn(calls);
  const parsed = calls.map((call) => parseLockCall(call, valuesName));
  const namesOwners = parsed.some((call) => call?.owner !== undefined);
  const ownerOf = namesOwners ? ownersFromOtherCalls(calls, parsed) : ownersFromProcesses(calls, parsed);
  const namesLocks = parsed.some((call) => call !== undefined && call.lock !== unnamedLock);
  return calls.map((call, index) => {
    const lock = parsed[index];
    if (lock === undefined) return call;
    const owner = lock.owner ?? ownerOf(call, index);
    const argument: { [field: string]: Json } = {};
    // Without this field, `partition` keeps all calls together.
    if (namesLocks) argument["lock"] = JSON.parse(lock.lock) as Json;
    argument["permits"] = lock.permits;
    if (owner !== undefined) argument["owner"] = JSON.parse(owner) as Json;
    return { ...call, argument };
  });
}
