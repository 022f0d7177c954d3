import { InputError } from "../../errors.ts";
import { isLongInteger } from "../../history/long-integers.ts";
import { type Json, isRecord } from "../../json.ts";
import type { SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { priorityQueue, setOfValues, stack } from "./collections.ts";
import { counter } from "./counter.ts";
import { etcd } from "./etcd.ts";
import { keyValue } from "./key-value.ts";
import { appendList, uniqueIds } from "./lists.ts";
import { mutex, ownedMutex, semaphore } from "./locks.ts";
import { fifoQueue } from "./queue.ts";
import { readWriteLock } from "./read-write-lock.ts";
import { casRegister, register } from "./registers.ts";
import { versionedRegister } from "./versioned-register.ts";
import { zookeeperRegister } from "./zookeeper-register.ts";

/** A specification that can be named on a command line. */
export interface NamedSpecification {
  readonly name: string;
  /**
   * `assumed` is the default initial value, and must equal the default in `make`. Without it, the user has to
   * give a value. `form` tells the user what may be given. Absent if the data type always starts empty.
   */
  readonly initial?: { readonly assumed?: Json; readonly form: string };
  /** Throws InputError for an initial value of another form. */
  make(initial?: Json): SequentialSpecification<unknown>;
}

const ownedInitial = { assumed: [], form: 'the owner, as often as it holds it, such as ["a"]' };

/** Every specification by its name. */
export const namedSpecifications: readonly NamedSpecification[] = [
  {
    name: "register",
    initial: { assumed: null, form: "any value" },
    make: (initial = null) => eraseStateType(register(initial)),
  },
  {
    name: "cas-register",
    initial: { assumed: null, form: "any value" },
    make: (initial = null) => eraseStateType(casRegister(initial)),
  },
  {
    name: "zookeeper-register",
    initial: { assumed: null, form: "any value" },
    make: (initial = null) => eraseStateType(zookeeperRegister(initial)),
  },
  {
    name: "versioned-register",
    initial: { assumed: "", form: 'data of version 0, or null for "does not exist"' },
    make: (initial = "") => eraseStateType(versionedRegister(versionedInitial(initial))),
  },
  {
    name: "kv",
    initial: { assumed: {}, form: 'strings by key, such as {"a":"1"}' },
    make: (initial = {}) => eraseStateType(keyValue(textsByKey(initial))),
  },
  {
    name: "set",
    initial: { assumed: [], form: "an array" },
    make: (initial = []) => eraseStateType(setOfValues(list(initial, "set"))),
  },
  {
    name: "queue",
    initial: { assumed: [], form: "an array, first out first" },
    make: (initial = []) => eraseStateType(fifoQueue(list(initial, "queue"))),
  },
  {
    name: "stack",
    initial: { assumed: [], form: "an array, top last" },
    make: (initial = []) => eraseStateType(stack(list(initial, "stack"))),
  },
  {
    name: "priority-queue",
    initial: { assumed: [], form: "an array" },
    make: (initial = []) => eraseStateType(priorityQueue(list(initial, "priority queue"))),
  },
  {
    name: "mutex",
    initial: { assumed: false, form: "true if somebody holds it, or false" },
    make: (initial = false) => {
      if (typeof initial === "boolean") return eraseStateType(mutex(initial));
      throw wrongInitial("mutex", initial, "true if somebody holds it, or false");
    },
  },
  {
    name: "owner-aware-mutex",
    initial: ownedInitial,
    make: (initial = []) =>
      eraseStateType(ownedMutex({ isReentrant: false, holders: owners(initial, "mutex") })),
  },
  {
    name: "reentrant-mutex",
    initial: ownedInitial,
    make: (initial = []) =>
      eraseStateType(ownedMutex({ isReentrant: true, holders: owners(initial, "mutex") })),
  },
  {
    name: "semaphore",
    initial: { form: "the number of its permits" },
    make: (initial) => {
      if (typeof initial === "number" && Number.isInteger(initial) && initial > 0)
        return eraseStateType(semaphore(initial));
      if (initial !== undefined) throw wrongInitial("semaphore", initial, "the number of its permits");
      throw new InputError(
        "the semaphore's number of permits is missing",
        "give it with --initial, such as --initial 2",
      );
    },
  },
  {
    name: "read-write-lock",
    initial: { assumed: [], form: 'the owners who read, such as ["a","b"], or {"writer":"a"}' },
    make: (initial = []) => eraseStateType(readWriteLock(lockState(initial))),
  },
  {
    name: "counter",
    initial: { assumed: 0, form: "a number" },
    make: (initial = 0) => {
      if (typeof initial === "number" || isLongInteger(initial)) return eraseStateType(counter(initial));
      throw wrongInitial("counter", initial, "a number");
    },
  },
  {
    name: "append-list",
    initial: { assumed: [], form: "an array" },
    make: (initial = []) => eraseStateType(appendList(list(initial, "append-list"))),
  },
  {
    name: "unique-ids",
    initial: { assumed: [], form: "an array of the ids that were given before" },
    make: (initial = []) =>
      eraseStateType(uniqueIds(list(initial, "source of ids").map((id) => canonicalJson(id)))),
  },
  {
    name: "etcd",
    make: () => eraseStateType(etcd()),
  },
];

/**
 * The specification of that name. Throws InputError for an unknown name or an initial value that does not
 * fit.
 */
export function specificationNamed(name: string, initial?: Json): SequentialSpecification<unknown> {
  const namedSpecification = namedSpecifications.find((candidate) => candidate.name === name);
  if (namedSpecification === undefined) {
    const names = namedSpecifications.map((candidate) => candidate.name).join(", ");
    throw new InputError(`there is no specification "${name}"`, `choose one of: ${names}`);
  }
  if (initial !== undefined && namedSpecification.initial === undefined) {
    throw new InputError(`${name} always begins empty`, "leave the initial value out");
  }
  return namedSpecification.make(initial);
}

/** Lets one list hold all specifications. A checker only passes states back to the one that made them. */
function eraseStateType<State>(
  specification: SequentialSpecification<State>,
): SequentialSpecification<unknown> {
  return specification as SequentialSpecification<unknown>;
}

function wrongInitial(what: string, initial: Json, expected: string): InputError {
  return new InputError(`the initial value of a ${what} is ${JSON.stringify(initial)}`, `give ${expected}`);
}

function list(initial: Json, name: string): readonly Json[] {
  if (Array.isArray(initial)) return initial as readonly Json[];
  throw wrongInitial(name, initial, "an array, such as []");
}

function fieldsOf(value: Json): { readonly [name: string]: Json } | undefined {
  return isRecord(value) ? value : undefined;
}

function textsByKey(initial: Json): { readonly [key: string]: string } {
  const fields = fieldsOf(initial);
  if (fields !== undefined && Object.values(fields).every((text) => typeof text === "string"))
    return fields as { readonly [key: string]: string };
  throw wrongInitial("key-value store", initial, 'strings by key, such as {"a":"1"}');
}

function lockState(initial: Json): Parameters<typeof readWriteLock>[0] {
  const writer = fieldsOf(initial)?.["writer"];
  if (writer !== undefined) return { readers: [], writer: canonicalJson(writer) };
  return { readers: owners(initial, "read/write lock"), writer: undefined };
}

/** The owners as the states of locks have them: JSON texts, sorted so that equal states have equal keys. */
function owners(initial: Json, name: string): readonly string[] {
  return list(initial, name)
    .map((owner) => canonicalJson(owner))
    .sort();
}

function versionedInitial(initial: Json): Parameters<typeof versionedRegister>[0] {
  if (initial === null) return "absent";
  if (typeof initial === "string") return { data: initial, version: 0 };
  throw wrongInitial("znode", initial, "text, or null");
}
