import { compareNumbers } from "../../history/long-integers.ts";
import { type Alternation, type Capacity, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { lockFunctions, parseLockCall, type LockCall, unnamedLock } from "./lock-calls.ts";

/* Sequential specifications of mutexes and semaphores. A `LockCall` and a state name owners by JSON texts. */

export function describeLockCall(call: Call): string {
  const { lock, owner, permits } = parseLockCall(call) ?? { lock: unnamedLock, owner: undefined, permits: 1 };
  const words = [call.f];
  if (lock !== unnamedLock) words.push(lock);
  if (permits !== 1) words.push(`(${permits} permits)`);
  if (owner !== undefined) words.push(`by ${owner}`);
  const response = call.result === undefined ? "?" : JSON.stringify(call.result);
  return `${words.join(" ")} -> ${response}`;
}

/**
 * A mutex without owners, as in Knossos: `acquire` needs it free, `release` needs it held. A call that was
 * answered `false` did nothing (see `StatedReading`).
 */
export function mutex(initial: boolean = false): SequentialSpecification<boolean> {
  return {
    name: "mutex",
    forms: { isLock: true },
    describeCall: describeLockCall,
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
    forms: { isLock: true, hasOwners: true, hasPermits: true },
  };
}

function lockWithOwners(
  name: string,
  holders: readonly string[],
  mayAcquire: AcquireRule,
  ...holds: readonly Capacity[]
): SequentialSpecification<MutexState> {
  return {
    name,
    forms: { isLock: true, hasOwners: true },
    describeCall: describeLockCall,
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
    const lock = parseLockCall(call);
    if (lock === undefined) return undefined;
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
  actionOf: (call) => parseLockCall(call)?.action,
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

/**
 * Returns the states that can follow a call. `after` gives the state if the call succeeds, or undefined if it
 * cannot succeed. An unanswered call that cannot succeed changes nothing.
 */
export function stepOfLock<State>(
  state: State,
  call: Call,
  after: (lock: LockCall) => State | undefined,
): readonly State[] {
  const lock = parseLockCall(call);
  if (lock === undefined) return [];
  const next = after(lock);
  if (next !== undefined) return [next];
  return call.result === undefined ? [state] : [];
}

/** Refuses a call that is not about a lock, or that asks for reading on a lock without modes. */
export function refuseLockCall(
  call: Call,
  { mayShare = false }: { readonly mayShare?: boolean } = {},
): string | undefined {
  const lock = parseLockCall(call);
  if (lock !== undefined && !Number.isInteger(lock.permits))
    return `${call.f} needs a whole number of permits, not ${lock.permits}`;
  if (lock !== undefined && (mayShare || lock.mode !== "read")) return undefined;

  const known = mayShare ? lockFunctions : ["acquire", "release"];
  return `there is no operation ${JSON.stringify(call.f)}, only ${known.join(", ")}`;
}
