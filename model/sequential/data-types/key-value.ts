import { InputError } from "../../errors.ts";
import { fieldsOf, type Json } from "../../json.ts";
import { type LastWrite, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { restrictedToReads, type StringCall } from "./key-value-reads.ts";
import { refusal } from "./refusal.ts";

type Store = Readonly<Record<string, string>>;

/** The value of a call, and of a `get`'s response. */
interface Entry {
  readonly key: string;
  readonly value: string;
}

/**
 * A store of strings whose keys are independent of each other. A key that was never written has "", or nil.
 * A history with both the keys 1 and "1" is refused, because some stores tell them apart and others do not.
 *
 *     put {key, value}
 *     append {key, value}
 *     get {key} -> {key, value}
 */
export function keyValue(initial: Store = {}): SequentialSpecification<Store> {
  const beginsEmpty = Object.keys(initial).length === 0;
  return {
    name: "kv",
    forms: { hasOwnKeys: true, takesEntries: true },
    refuse: (call) => refusal(call, ["get", "put", "append"]) ?? refuseMalformedEntry(call),
    interpret: requireUnambiguousKeys,
    initial,
    key: (state) => JSON.stringify(Object.entries(state).sort(([a], [b]) => (a < b ? -1 : 1))),
    step: withProjections(stepOfStore, lastWrite),
    // The next four fields only speed up the search. Each key's calls are checked by themselves.
    partition: (call) => entryOf(call.argument).key,
    readOnly: (call) => call.f === "get",
    // Both writes are possible in every state. After a put, the key's earlier value no longer matters.
    effect: ({ f }) => {
      if (f === "put") return "overwrites";
      return f === "append" ? "total" : undefined;
    },
    // This merges the states that no read can tell apart. It assumes that the key begins with "".
    restrictedTo: (calls) => (beginsEmpty ? restrictedToReads(calls.map(stringCall)) : undefined),
    describeState: (state) => JSON.stringify(state),
    describeCall,
  };
}

/** Returns the calls as they are. Throws InputError. */
function requireUnambiguousKeys<Recorded extends Call>(calls: readonly Recorded[]): readonly Recorded[] {
  const isTextByKey = new Map<string, boolean>();
  for (const { argument } of calls) {
    const isText = typeof fieldsOf(argument)["key"] === "string";
    const { key } = entryOf(argument);
    if (isTextByKey.getOrInsert(key, isText) !== isText)
      throw new InputError(
        `kv: the history has both the keys ${key} and ${JSON.stringify(key)}, which may or may not be one key`,
        "Write them in the same way if they are one key, and rename one if they are two.",
      );
  }
  return calls;
}

/** The state after a call, or no state if its result is impossible here. */
function stepOfStore(state: Store, call: Call): readonly Store[] {
  const { key, value } = entryOf(call.argument);
  // `hasOwn` keeps a key such as "constructor" from finding a member of the prototype.
  const before = Object.hasOwn(state, key) ? state[key]! : "";
  switch (call.f) {
    case "get": {
      const read = textReadBy(call);
      return read === undefined || read === before ? [state] : [];
    }
    case "put":
      return [withValue(state, key, value)];
    case "append":
      return [withValue(state, key, before + value)];
    default:
      return [];
  }
}

/** A text is that of the last put, or ends with that of the last append. */
const lastWrite: LastWrite<Store> = {
  kind: "last write",
  keyOf: ({ argument }) => entryOf(argument).key,
  isWrite: ({ f }) => f !== "get",
  readBy(call) {
    const text = call.f === "get" ? textReadBy(call) : undefined;
    if (text === undefined) return undefined;
    return (write, initial) => {
      if (write === undefined) return stepOfStore(initial, call).length > 0;
      const { value } = entryOf(write.argument);
      return write.f === "put" ? text === value : text.endsWith(value);
    };
  },
};

/** Returns undefined if the `get` was not answered. */
function textReadBy(get: Call): string | undefined {
  return get.result === undefined ? undefined : entryOf(get.result).value;
}

function entryOf(value: Json): Entry {
  const { key, value: text } = fieldsOf(value);
  return {
    key: typeof key === "string" ? key : canonicalJson(key ?? null),
    value: typeof text === "string" ? text : "",
  };
}

function stringCall(call: Call): StringCall {
  const { key, value } = entryOf(call.argument);
  return { key, f: call.f, text: call.f === "get" ? textReadBy(call) : value };
}

/** An empty string is not stored, so that equal stores have the same keys. */
function withValue(state: Store, key: string, value: string): Store {
  const next = { ...state, [key]: value };
  if (value === "") delete next[key];
  return next;
}

function describeCall(call: Call): string {
  const { key, value } = entryOf(call.argument);
  const request = call.f === "get" ? `get ${key}` : `${call.f} ${key} ${JSON.stringify(value)}`;
  if (call.result === undefined) return `${request} -> ?`;
  return call.f === "get" ? `${request} -> ${JSON.stringify(textReadBy(call))}` : request;
}

function refuseMalformedEntry(call: Call): string | undefined {
  if (fieldsOf(call.argument)["key"] === undefined) {
    return `${call.f} needs {key, value}, not ${JSON.stringify(call.argument)}`;
  }

  // A get has its text in the response, which is undefined if it was not answered.
  const entry = call.f === "get" ? call.result : call.argument;
  const answeredKey = fieldsOf(entry)["key"] ?? null;
  if (answeredKey !== null && entryOf(entry!).key !== entryOf(call.argument).key)
    return `get ${entryOf(call.argument).key} is answered for the key ${JSON.stringify(answeredKey)}`;
  if (entry === undefined || typeof fieldsOf(entry)["value"] === "string") return undefined;
  if (call.f === "get" && (entry === null || fieldsOf(entry)["value"] === null)) return undefined;
  return `${call.f} needs {key, value} with a text for value, not ${JSON.stringify(entry)}`;
}
