import type { Json } from "../../../../../model/index.ts";
import type { TrueModel } from "./truth.ts";

type List = readonly Json[];

export const register: TrueModel<Json> = {
  initial: null,
  apply(state, { f, argument }) {
    if (f === "read") return { state, result: state };
    if (f === "write") return { state: argument };
    const [expected, next] = argument as readonly [Json, Json];
    return state === expected ? { state: next, result: true } : { state, result: false };
  },
};

export interface Versions {
  readonly values: List;
  /** For each process, the newest version that it has read or written. */
  readonly seen: Readonly<Record<number, number>>;
}

/** Writes see the newest version. A read sees any that is not older than what its process has seen. */
export const zookeeperRegister: TrueModel<Versions> = {
  initial: { values: [null], seen: {} },
  apply(state, call) {
    const { values, seen } = state;
    const seeing = (version: number): Versions["seen"] =>
      call.timedOut ? seen : { ...seen, [call.process]: version };

    if (call.f === "read") {
      if (call.result === undefined) return { state, result: values.at(-1) };
      const version = values.indexOf(call.result, seen[call.process] ?? 0);
      return version < 0 ? undefined : { state: { values, seen: seeing(version) }, result: call.result };
    }
    // Such a cas may have stopped at a stale read, or lost a race for the version, so it says nothing.
    if (call.f === "cas" && call.result === false) return { state, result: false };
    const { state: value, result } = register.apply(values.at(-1)!, call)!;
    if (result === false) return { state, result };
    return { state: { values: [...values, value], seen: seeing(values.length) }, result };
  },
};

export const text: TrueModel<string> = {
  initial: "",
  apply(state, { f, argument }) {
    if (f === "get") return { state, result: state };
    return { state: (f === "append" ? state : "") + (argument as string) };
  },
};

export const counter: TrueModel<number> = {
  initial: 0,
  apply: (state, { f, argument }) =>
    f === "read" ? { state, result: state } : { state: state + (argument as number) },
};

/** The values of one history are all numbers, or all words. */
function sorted(values: List): List {
  return values.toSorted((one, other) =>
    typeof one === "number" ? one - (other as number) : (one as string).localeCompare(other as string, "en"),
  );
}

/** `add` and `remove` answer whether they have changed it. */
export const set: TrueModel<List> = {
  initial: [],
  apply(state, { f, argument }) {
    const isPresent = state.includes(argument);
    const others = state.filter((element) => element !== argument);
    if (f === "add") return { state: sorted([...others, argument]), result: !isPresent };
    if (f === "remove") return { state: others, result: isPresent };
    return { state, result: f === "contains" ? isPresent : state };
  },
};

/** A list that is taken from at its front. The types differ in where they insert. */
function list(insert: (state: List, element: Json) => List): TrueModel<List> {
  return {
    initial: [],
    apply(state, { f, argument }) {
      if (f === "read") return { state, result: state };
      if (argument === null) return { state: state.slice(1), result: state[0] ?? null };
      return { state: insert(state, argument) };
    },
  };
}

export const queue: TrueModel<List> = list((state, element) => [...state, element]);
export const stack: TrueModel<List> = list((state, element) => [element, ...state]);
export const priorityQueue: TrueModel<List> = list((state, element) => sorted([...state, element]));

export const ids: TrueModel<List> = {
  initial: [],
  apply(state, { result }) {
    if (result === undefined) return { state };
    return state.includes(result) ? undefined : { state: sorted([...state, result]), result };
  },
};
