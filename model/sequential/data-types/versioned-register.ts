import type { Stat } from "../../history/events.ts";
import { type Json, fieldsOf } from "../../json.ts";
import { type LastWrite, type Sum, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { refusal } from "./refusal.ts";

/** One znode on its own: what it holds and how often it was changed, or that it does not exist. */
export type VersionedState = { readonly data: string | null; readonly version: number } | "absent";

/**
 * A register with versions: one znode for each path, apart from the tree around it. Calls are those of a
 * ZooKeeper client: `setData {path, data, version}`, `getData {path}`, `exists {path}`,
 * `check {path, version}`, `create {path, data, mode}` (not sequential), `delete {path, version}`; `version`
 * -1 matches any version.
 *
 * A result is what the server answered: `{data, stat}` with the fields that the operation has (of the Stat
 * only `version` is looked at), or `{error}` with a definite error: BadVersion, NoNode and NodeExists
 * describe the znode, any other error says nothing about it. A read may answer nil for a znode that
 * is absent, or empty in version 0. Errors never change the state. Not for znodes
 * that vanish with their session.
 */
export function versionedRegister(
  initial: VersionedState = { data: "", version: 0 },
): SequentialSpecification<VersionedState> {
  return {
    name: "versioned-register",
    forms: { hasOwnKeys: true },
    refuse: (call) => refusal(call, operations) ?? refuseRequest(call),
    initial,
    key: (state) => (state === "absent" ? "" : `${state.version} ${JSON.stringify(state.data)}`),
    step: withProjections(stepOfZnode, version, lastData),
    partition: (call) => fieldsOf(call.argument)["path"] as string,
    readOnly: (call) => reads.includes(call.f) || errorOf(call.result) !== undefined,
    describeState: (state) =>
      state === "absent" ? "no node" : `${JSON.stringify(state.data)} in version ${state.version}`,
    describeCall,
  };
}

/**
 * The same, if each znode at first either does not exist, or is empty in version 0. The first response about
 * it decides.
 */
export function versionedRegisterOrAbsent(): SequentialSpecification<VersionedState | "either"> {
  const existing = versionedRegister();
  const beginnings = [versionedRegister("absent"), existing];
  return {
    ...(existing as SequentialSpecification<VersionedState | "either">),
    initial: "either",
    key: (state) => (state === "either" ? state : existing.key(state)),
    step: (state, call) =>
      state === "either"
        ? beginnings.flatMap(({ initial }) => stepOfZnode(initial, call))
        : stepOfZnode(state, call),
    // A read can decide between the two, which changes the state.
    readOnly: (call) => reads.includes(call.f) && call.result === undefined,
    beginnings: () => beginnings as SequentialSpecification<unknown>[],
    describeState: (state) =>
      state === "either" ? "no node, or an empty one" : existing.describeState!(state),
  };
}

const anyVersion = -1;
const reads = ["getData", "exists", "check"];
const operations = ["create", "delete", "setData", ...reads];
/** These errors say something about the znode. Any other error is possible in every state. */
const znodeErrors = ["BadVersion", "NoNode", "NodeExists"];

const hasSucceeded = ({ result }: Call): boolean => errorOf(result) === undefined;

const version: Sum<VersionedState> = {
  kind: "sum",
  what: "the version",
  // After a deletion, and after 2^31 changes, the versions begin again.
  allows: ({ f, result }) => f !== "delete" && (statOf(result)?.version ?? 0) >= 0,
  valueIn: (state) => (state === "absent" ? 0 : state.version),
  changeBy: (call) => Number(call.f === "setData" && hasSucceeded(call)),
  seenBy(call) {
    const seen = hasSucceeded(call) ? statOf(call.result)?.version : undefined;
    return typeof seen === "number" ? [seen, seen] : undefined;
  },
};

const lastData: LastWrite<VersionedState> = {
  kind: "last write",
  isWrite: (call) => !reads.includes(call.f) && hasSucceeded(call),
  readBy(call) {
    const data = hasSucceeded(call) ? dataReadBy(call) : undefined;
    if (data === undefined) return undefined;
    return (write, initial) =>
      write === undefined
        ? initial !== "absent" && initial.data === data
        : (fieldsOf(write.argument)["data"] ?? null) === data;
  },
};

function refuseRequest({ f, argument }: Call): string | undefined {
  const { path, data = null, mode } = fieldsOf(argument);
  if (typeof path !== "string")
    return `${f} needs {path} with the znode's path, not ${JSON.stringify(argument)}`;
  if (data !== null && typeof data !== "string")
    return `${f} needs text as data, not ${JSON.stringify(data)}`;
  const isSequential = typeof mode === "string" && /sequential/i.test(mode);
  return isSequential
    ? "a sequential create makes another znode than it names; use --as zookeeper"
    : undefined;
}

/** The state after a call, or no state if the znode could not have given the recorded response. */
function stepOfZnode(state: VersionedState, call: Call): readonly VersionedState[] {
  if (!operations.includes(call.f)) return [];
  const request = fieldsOf(call.argument);
  const error = expectedError(state, call.f, versionAskedBy(call));

  // Without a response, the state alone decides whether the call succeeds.
  if (call.result === undefined)
    return error === undefined ? [applyRequest(state, call.f, request)] : [state];

  if (call.result === null && (call.f === "getData" || call.f === "exists"))
    return state === "absent" || (state.version === 0 && !state.data) ? [state] : [];

  const recordedError = errorOf(call.result);
  if (recordedError !== undefined) {
    const isPossible = recordedError === error || !znodeErrors.includes(recordedError);
    return isPossible ? [state] : [];
  }

  // The call has succeeded. A write's response shows the new version, so it is compared with the next state.
  if (error !== undefined) return [];
  const next = applyRequest(state, call.f, request);
  return matchesResponse(next, call) ? [next] : [];
}

function versionAskedBy(call: Call): number {
  const { version } = fieldsOf(call.argument);
  return typeof version === "number" ? version : anyVersion;
}

/** The error that the znode gives to a call, if it gives one. */
function expectedError(state: VersionedState, f: string, askedVersion: number): string | undefined {
  if (f === "create") return state === "absent" ? undefined : "NodeExists";
  if (state === "absent") return "NoNode";
  const checksVersion = f === "setData" || f === "delete" || f === "check";
  const versionMatches = askedVersion === anyVersion || askedVersion === state.version;
  return checksVersion && !versionMatches ? "BadVersion" : undefined;
}

function applyRequest(
  state: VersionedState,
  f: string,
  request: { readonly [key: string]: Json },
): VersionedState {
  if (f === "delete") return "absent";
  const data = typeof request["data"] === "string" ? request["data"] : null;
  if (f === "create") return { data, version: 0 };
  // A version is a 32-bit integer, and wraps around.
  return f === "setData" && state !== "absent" ? { data, version: (state.version + 1) | 0 } : state;
}

/** Whether the response shows this state. */
function matchesResponse(state: VersionedState, call: Call): boolean {
  // Only a delete succeeds and leaves no znode, and its response shows nothing.
  if (state === "absent") return true;
  const stat = statOf(call.result);
  if (stat !== undefined && stat.version !== state.version) return false;
  const data = dataReadBy(call);
  return data === undefined || data === state.data;
}

function dataReadBy(call: Call): Json | undefined {
  return call.f === "getData" ? fieldsOf(call.result)["data"] : undefined;
}

function statOf(result: Json | undefined): Stat | undefined {
  return fieldsOf(result)["stat"] as unknown as Stat | undefined;
}

function errorOf(result: Json | undefined): string | undefined {
  const error = fieldsOf(result)["error"];
  return typeof error === "string" ? error : undefined;
}

function describeCall(call: Call): string {
  const { path, data } = fieldsOf(call.argument);
  const version = versionAskedBy(call);
  const condition = version === anyVersion ? "" : ` if version ${version}`;
  const written = data === undefined ? "" : ` ${JSON.stringify(data)}`;
  return `${call.f} ${String(path)}${written}${condition} -> ${describeResponse(call)}`;
}

function describeResponse(call: Call): string {
  if (call.result === undefined) return "?";
  const error = errorOf(call.result);
  const data = dataReadBy(call);
  const stat = statOf(call.result);

  const parts: string[] = [];
  if (error !== undefined) parts.push(error);
  if (data !== undefined) parts.push(JSON.stringify(data));
  if (stat !== undefined) parts.push(`version ${stat.version}`);
  return parts.join(", ") || "ok";
}
