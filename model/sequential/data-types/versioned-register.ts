import type { Stat } from "../../history/events.ts";
import { type Json, fieldsOf } from "../../json.ts";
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
 * describe the znode, any other error says nothing about it. Errors never change the state. Not for znodes
 * that vanish with their session.
 */
export function versionedRegister(
  initial: VersionedState = { data: "", version: 0 },
): SequentialSpecification<VersionedState> {
  return {
    name: "versioned-register",
    refuse: (call) => refusal(call, operations) ?? refuseNoPath(call),
    initial,
    key: (state) => (state === "absent" ? "" : `${state.version} ${JSON.stringify(state.data)}`),
    step: stepOfZnode,
    partition: (call) => fieldsOf(call.argument)["path"] as string,
    readOnly: (call) =>
      call.f === "getData" || call.f === "exists" || call.f === "check" || errorOf(call.result) !== undefined,
    describeState: (state) =>
      state === "absent" ? "no node" : `${JSON.stringify(state.data)} in version ${state.version}`,
    describeCall,
  };
}

const anyVersion = -1;
const operations = ["create", "delete", "setData", "getData", "exists", "check"];

function refuseNoPath({ f, argument }: Call): string | undefined {
  if (typeof fieldsOf(argument)["path"] === "string") return undefined;
  return `${f} needs {path} with the znode's path, not ${JSON.stringify(argument)}`;
}

function stepOfZnode(state: VersionedState, call: Call): readonly VersionedState[] {
  if (!operations.includes(call.f)) return [];
  const request = fieldsOf(call.argument);
  const expected = typeof request["version"] === "number" ? request["version"] : anyVersion;
  const error = expectedError(state, call.f, expected);
  // Without a response, the state alone decides whether the call succeeds.
  if (call.result === undefined)
    return error === undefined ? [applyRequest(state, call.f, request)] : [state];

  const recordedError = errorOf(call.result);
  if (recordedError !== undefined) {
    const describesZnode =
      recordedError === "BadVersion" || recordedError === "NoNode" || recordedError === "NodeExists";
    return !describesZnode || recordedError === error ? [state] : [];
  }
  if (error !== undefined) return [];
  const next = applyRequest(state, call.f, request);
  return matchesResponse(next, call) ? [next] : [];
}

/** The error that the znode gives to a call, if it gives one. */
function expectedError(state: VersionedState, f: string, expected: number): string | undefined {
  if (f === "create") return state === "absent" ? undefined : "NodeExists";
  if (state === "absent") return "NoNode";
  const conditional = f === "setData" || f === "delete" || f === "check";
  return conditional && expected !== anyVersion && expected !== state.version ? "BadVersion" : undefined;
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
  const result = fieldsOf(call.result);
  const stat = result["stat"] as unknown as Stat | undefined;
  if (state === "absent") return true;
  if (stat !== undefined && call.f !== "delete" && stat.version !== state.version) return false;
  return call.f !== "getData" || result["data"] === undefined || result["data"] === state.data;
}

function errorOf(result: Json | undefined): string | undefined {
  const error = fieldsOf(result)["error"];
  return typeof error === "string" ? error : undefined;
}

function describeCall(call: Call): string {
  const { path, data, version } = fieldsOf(call.argument);
  const condition = typeof version === "number" && version !== anyVersion ? ` if version ${version}` : "";
  const written = data === undefined ? "" : ` ${JSON.stringify(data)}`;
  return `${call.f} ${String(path)}${written}${condition} -> ${describeResponse(call)}`;
}

function describeResponse(call: Call): string {
  if (call.result === undefined) return "?";
  const result = fieldsOf(call.result);
  const stat = result["stat"] as unknown as Stat | undefined;
  const shown = [
    errorOf(call.result),
    call.f === "getData" && result["data"] !== undefined ? JSON.stringify(result["data"]) : undefined,
    stat === undefined ? undefined : `version ${stat.version}`,
  ].filter((part) => part !== undefined);
  return shown.join(", ") || "ok";
}
