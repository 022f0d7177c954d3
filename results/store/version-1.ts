import { fieldsOf, isRecord, type Json, type JsonObject } from "../../model/json.ts";

/**
 * Brings a manifest of format version 1 into the present form, and returns anything else unchanged. Version 1 kept the
 * options of a run in a bag of `parameters`, and stored explorations and reproductions as if they were runs.
 */
export function upgradeManifest(stored: Json): Json {
  if (!isRecord(stored) || stored["formatVersion"] !== 1) return stored;
  const { parameters: bag, ...old } = stored;
  const [parameters, cluster] = [fieldsOf(bag), fieldsOf(old["cluster"])];
  const base = { ...old, formatVersion: 2, command: parameters["command"] ?? null };
  if (cluster["kind"] === "model") {
    const model = String(old["scenario"]).replace(/^explore-/, "");
    return {
      ...base,
      kind: "exploration",
      model,
      variant: cluster["defect"] ?? null,
      showsWitness: parameters["showsWitness"] === true,
    };
  }
  if (parameters["runs"] !== undefined)
    return {
      ...base,
      kind: "reproduction",
      defect: String(cluster["version"]).replace(/^exhibit /, ""),
      runs: parameters["runs"],
    };
  const flags = fieldsOf(parameters["flags"]);
  const entries = listOf(old["schedule"]).map(fieldsOf);
  const families = entries.map(({ family }) => family ?? "").filter((family) => family !== "step");
  const recovery = listOf(old["verdicts"]).find((verdict) => fieldsOf(verdict)["name"] === "recovery");
  return {
    ...base,
    kind: "run",
    spec: { workload: old["scenario"] ?? "", ...specOf(flags), seed: old["seed"] ?? 0 },
    durationMs: parameters["durationMs"] ?? 0,
    clients: parameters["clients"] ?? 0,
    cluster: { voters: cluster["servers"] ?? [], ...cluster },
    schedule: entries.map((entry) => fieldsOf(entry["plan"])["step"] ?? entry),
    requestedFaults: ["all", "aimed"].includes(String(flags["faults"]))
      ? "any"
      : [
          ...new Set([
            ...listOf(parameters["faults"]).filter((name) => !/-clients?$/.test(String(name))),
            ...families,
          ]),
        ],
    ...(recovery === undefined ? {} : { recovery }),
  };
}

function specOf({ time, sessionTimeout, option, defect, release, cluster, ...same }: JsonObject): JsonObject {
  const { mistake = defect, ...options } = fieldsOf(option);
  return {
    ...same,
    ...(time === undefined
      ? {}
      : { time: `${String(time)}ms`, sessionTimeout: `${String(sessionTimeout)}ms`, options }),
    ...(mistake === undefined ? {} : { variant: mistake }),
    ...(release === undefined ? {} : { release: String(release).replaceAll(",", "+") }),
    ...(cluster === undefined || cluster === "connected" ? {} : { cluster }),
  };
}

function listOf(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : [];
}
