import type { ModelCall, TrueModel } from "./truth.ts";

export interface Hold {
  readonly owner: number;
  readonly isShared: boolean;
  /** When its acquire was sent. */
  readonly start: number;
}

export type Holds = readonly Hold[];

export function holdOf({ f, owner, start }: ModelCall): Hold {
  return { owner: owner!, isShared: f.endsWith("-read"), start };
}

export function isAcquire({ f }: Pick<ModelCall, "f">): boolean {
  return f.startsWith("acquire");
}

function isSame(one: Hold, other: Hold): boolean {
  return one.owner === other.owner && one.isShared === other.isShared;
}

function lock(
  admits: (holds: Holds, wanted: Hold) => boolean,
  releases: (held: Hold, released: Hold) => boolean = isSame,
): TrueModel<Holds> {
  return {
    initial: [],
    apply(holds, call) {
      const hold = holdOf(call);
      if (isAcquire(call)) return admits(holds, hold) ? { state: [...holds, hold] } : undefined;
      const position = holds.findIndex((held) => releases(held, hold));
      return position < 0 ? undefined : { state: holds.toSpliced(position, 1) };
    },
  };
}

export const mutex: TrueModel<Holds> = lock(
  (holds) => holds.length === 0,
  () => true,
);

export const reentrantMutex: TrueModel<Holds> = lock((holds, wanted) =>
  holds.every((held) => held.owner === wanted.owner),
);

export const readWriteLock: TrueModel<Holds> = lock((holds, wanted) =>
  holds.every((held) => held.isShared && wanted.isShared),
);

/**
 * The recipe promises only exclusion, and a release may do nothing, as when it deletes its own znode if that exists.
 * So `acquire` (timeout), `release` (ok) beside another's hold shows no overlap: a correct lock that has dropped the
 * acquire writes the same events as a broken one that has granted it.
 */
export const recipeLock: TrueModel<Holds> = {
  initial: [],
  apply(holds, call) {
    if (isAcquire(call)) return readWriteLock.apply(holds, call);
    // A release that arrives late cannot delete the znode of a later acquire.
    const position = holds.findIndex((held) => isSame(held, holdOf(call)) && held.start < call.start);
    return { state: position < 0 ? holds : holds.toSpliced(position, 1) };
  },
};

export function semaphore(permits: number): TrueModel<Holds> {
  return lock((holds) => holds.length < permits);
}
