import { type Capacity, withProjections } from "../projections.ts";
import type { SequentialSpecification } from "../specification.ts";
import type { LockCall } from "./lock-calls.ts";
import { anybody, capacity, describeLockCall, refuseLockCall, stepOfLock, withoutHolder } from "./locks.ts";

/** Who holds a read/write lock: owners as JSON texts. */
export interface ReadWriteState {
  readonly readers: readonly string[];
  readonly writer: string | undefined;
}

/**
 * A read/write lock: `acquire-read`, `release-read`, `acquire-write`, `release-write`, or `release` for
 * either. Readers share it, and a writer holds it alone. An owner may hold it several times only for reading,
 * and only a holder can release it. A call that was answered `false` did nothing.
 */
export function readWriteLock(
  initial: ReadWriteState = { readers: [], writer: undefined },
): SequentialSpecification<ReadWriteState> {
  return {
    name: "read-write-lock",
    forms: { isLock: true, hasOwners: true },
    describeCall: describeLockCall,
    refuse: (call) => refuseLockCall(call, { mayShare: true }),
    initial,
    key: ({ readers, writer }) => `${writer ?? ""}|${readers.join(",")}`,
    step: withProjections(
      (state, call) =>
        stepOfLock(state, call, (lock) =>
          lock.action === "acquire" ? afterAcquire(state, lock) : afterRelease(state, lock),
        ),
      oneWriter,
    ),
    describeState({ readers, writer }) {
      if (writer !== undefined) return `written by ${writer}`;
      return readers.length > 0 ? `read by ${readers.join(", ")}` : "free";
    },
  };
}

const oneWriter: Capacity = capacity(
  ({ action, mode }) => (mode === undefined && action === "release" ? ["read", "write"] : [mode ?? "write"]),
  (holds) => ((holds.get("write") ?? 0) > 1 ? ["write"] : holds.size > 1 ? ["read", "write"] : []),
  1,
);

/** Returns undefined if the lock cannot be acquired. An acquire without a mode is for writing. */
function afterAcquire({ readers, writer }: ReadWriteState, lock: LockCall): ReadWriteState | undefined {
  const { mode, owner = anybody } = lock;
  if (writer !== undefined) return undefined;
  if (mode === "read") return { readers: [...readers, owner].sort(), writer };
  return readers.length === 0 ? { readers, writer: owner } : undefined;
}

/** Returns undefined if the owner does not hold the lock. A release without a mode fits either mode. */
function afterRelease({ readers, writer }: ReadWriteState, lock: LockCall): ReadWriteState | undefined {
  const { mode, owner } = lock;
  const releasesWriter =
    mode !== "read" && writer !== undefined && withoutHolder([writer], owner) !== undefined;
  if (releasesWriter) return { readers, writer: undefined };
  if (mode === "write") return undefined;

  const otherReaders = withoutHolder(readers, owner);
  return otherReaders === undefined ? undefined : { readers: otherReaders, writer };
}
