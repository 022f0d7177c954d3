export { casRegister, register } from "./registers.ts";
export { compareValues, identityOf, priorityQueue, setOfValues, stack } from "./collections.ts";
export {
  type BarrierStep,
  type Heir,
  type Stay,
  type Vacancy,
  barrier,
  barrierSuccessors,
  rolesOf,
} from "./barrier.ts";
export { type GroupCall, group } from "./group.ts";
export { recipeLock } from "./recipe-lock.ts";
export { counter } from "./counter.ts";
export { type LockCall, lockFunction, lockFunctions, parseLockCall } from "./lock-calls.ts";
export { mutex, ownedMutex, semaphore } from "./locks.ts";
export { keyValue } from "./key-value.ts";
export { appendList, uniqueIds } from "./lists.ts";
export { fifoQueue, isInUnorderedDrain, partOfDrain } from "./queue.ts";
export { readWriteLock } from "./read-write-lock.ts";
export { type PerhapsKnown, withNullAtFirst, withUnknownValue } from "./unknown-value.ts";
export { versionedRegister, versionedRegisterOrAbsent } from "./versioned-register.ts";
export { etcd } from "./etcd.ts";
export { namedSpecifications, specificationNamed } from "./named.ts";
