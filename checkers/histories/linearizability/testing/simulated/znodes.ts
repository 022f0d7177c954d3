import type { Json, Random } from "../../../../../model/index.ts";
import type { ClientWorkload } from "./simulation.ts";
import { type Spelling, nodeOf } from "./spelling.ts";
import type { TrueModel, Setup, TrueCall } from "./truth.ts";

/** Null while it does not exist. */
export type Znode = { readonly data: string; readonly version: number } | null;

type Change = { readonly data?: string; readonly version?: number };

const anyVersion = -1;

export const znode: TrueModel<Znode> = {
  initial: { data: "", version: 0 },
  apply(state, { f, argument }) {
    const { data = "", version = anyVersion } = argument as Change;
    if (f === "create") return state === null ? { state: { data, version: 0 } } : undefined;
    if (state === null || (version !== anyVersion && version !== state.version)) return undefined;
    if (f === "getData") return { state, result: { data: state.data, stat: { version: state.version } } };
    return { state: f === "delete" ? null : { data, version: state.version + 1 } };
  },
};

export function znodeWorkload({ objects }: Setup, random: Random): ClientWorkload {
  let writes = 0;
  return {
    next() {
      const object = random.below(objects);
      const f = random.weighted({ getData: 6, setData: 5, create: 2, delete: 1 });
      const data = `d${writes++}`;
      const version = random.pick([anyVersion, anyVersion, 0, 1]);
      const argument = { getData: {}, create: { data }, setData: { data, version }, delete: { version } }[f];
      return { f, object, argument };
    },
  };
}

/** ZooKeeper's API fixes the fields of a call, and it refuses with an error. So tools differ in little. */
export function drawZnodeSpelling(_setup: Setup, random: Random): Spelling {
  const choices = { acknowledgement: random.weighted({ echo: 3, nil: 1 }), hasNode: random.chance(0.3) };
  const asked = (call: TrueCall): Json => ({ path: `/r${call.object}`, ...(call.argument as Change) });
  const answered = (call: TrueCall): Json =>
    call.result ?? (choices.acknowledgement === "echo" ? asked(call) : null);
  const beside = (call: TrueCall): Record<string, Json> => (choices.hasNode ? { node: nodeOf(call) } : {});
  return {
    choices,
    reading: { refusals: [] },
    invocation: (call) => ({ value: asked(call), beside: beside(call) }),
    response: (call) => (call.isRefused ? undefined : { value: answered(call), beside: beside(call) }),
    shown: (call) => call,
  };
}
