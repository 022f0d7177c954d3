import type { SequentialSpecification } from "../specification.ts";
import type { LockCall } from "./lock-calls.ts";
import { anybody, lockCalls, refuseLockCall, stepOfLock, withoutHolder } from "./locks.ts";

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
    ...lockCalls,
    name: "read-write-lock",
    refuse: (call) => refuseLockCall(call, { mayShare: true }),
    initial,
    key: ({ readers, writer }) => `${writer ?? ""}|${readers.join(",")}`,
    step: (state, call) =>
      stepOfLock(state, call, (lock) =>
        lock.action === "acquire" ? acquired(state, lock) : released(state, lock),
      ),
    describeState({ readers, writer }) {
      if (writer !== undefined) return `written by ${writer}`;
      return readers.length > 0 ? `read by ${readers.join(", ")}` : "free";
    },
  };
}

function acquired({ readers, writer }: ReadWriteState, lock: LockCall): ReadWriteState | undefined {
  const { mode, owner = anybody } = lock;
  if (writer !== undefined || (mode !== "read" && readers.length > 0)) return undefined;
  return mode === "read" ? { readers: [...readers, owner].sort(), writer } : { readers, writer: owner };
}

function released({ readers, writer }: ReadWriteState, lock: LockCall): ReadWriteState | undefined {
  const { mode, owner } = lock;
  if (mode !== "read" && writer !== undefined && withoutHolder([writer], owner) !== undefined)
    return { readers, writer: undefined };
  const others = mode === "write" ? undefined : withoutHolder(readers, owner);
  return others && { readers: others, writer };
}
