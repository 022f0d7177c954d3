/* The first form of version 2. The second form has none of the fields that are edited here. */
import { type Json, type JsonObject, fieldsOf, isRecord } from "../../json.ts";
import { type Edit, inFields, inItems, inTurn, objectsOf, renaming, stringsOf } from "./edit.ts";
import { dimensionsOfSettings, highId, migrateCommand, withPatchKeys } from "./options.ts";
import { titleOfName } from "./titles.ts";

export const withTestedCount: Edit = renaming({ struck: "tested" });

const migrateFailpoints = inFields({ run: withTestedCount, build: withTestedCount });

export const migrateEvidence: Edit = inFields({ failpoints: migrateFailpoints });

export const migrateManifest: Edit = inTurn(
  withDimensions,
  inFields({
    command: migrateCommand,
    report: inFields({ command: migrateCommand }),
    spec: withPatchKeys,
    build: renaming({ repairs: "patches" }),
    failpoints: migrateFailpoints,
    evidence: migrateEvidence,
    verdicts: withIncidents,
  }),
);

/** A varied run did not name what it had drawn. A replay would draw again, from today's dimensions. */
function withDimensions(manifest: Json): Json {
  if (!isRecord(manifest) || !isRecord(manifest["spec"])) return manifest;
  const { spec, build } = manifest;
  const isVaried = spec["vary"] === true;
  const ids = spec["firstId"] === highId ? ["high-ids"] : [];
  if ("dimensions" in spec || (!isVaried && ids.length === 0)) return manifest;
  // With the user's zoo.cfg, nothing tells drawn settings from given ones.
  const drawn = isVaried && !("config" in spec) ? dimensionsOfSettings(drawnSettings(spec, build)) : [];
  return { ...manifest, spec: { ...spec, dimensions: [...drawn, ...ids].join(",") || "none" } };
}

function drawnSettings(spec: JsonObject, build: Json | undefined): readonly string[] {
  const { settings, jvmFlags } = fieldsOf(build);
  const { commitLogCount: _, ...others } = fieldsOf(settings);
  const readOnlyFlag = "-Dreadonlymode.enabled=true";
  const hasFlag = (flags: Json | undefined): boolean => stringsOf(flags).includes(readOnlyFlag);
  return [
    ...Object.keys(others),
    // Every run has a commitLogCount. A drawn one came with this factor.
    ...("snapshotSizeFactor" in others ? ["commitLogCount"] : []),
    ...(hasFlag(jvmFlags) && !hasFlag(spec["jvm"]) ? ["readonlymode.enabled"] : []),
    ...(Number(spec["observers"]) > 0 ? ["observers"] : []),
  ].filter((name) => !(name in fieldsOf(spec["set"])));
}

/** The findings of a verdict with `sameCauseAs` join the incident of the verdict that it names. */
function withIncidents(verdicts: Json): Json {
  return inItems((verdict) => {
    if (!isRecord(verdict) || !("sameCauseAs" in verdict)) return verdict;
    const { sameCauseAs, ...others } = verdict;
    const root = objectsOf(verdicts).find(({ name }) => name === sameCauseAs);
    const cause = objectsOf(root?.["findings"]).find(isNewViolation);
    const incident = cause && titleOfFinding(cause);
    if (incident === undefined) return others;
    const titled: Edit = (finding) =>
      isRecord(finding) && isNewViolation(finding) ? { ...finding, incident } : finding;
    return inFields({ findings: inItems(titled) })(others);
  })(verdicts);
}

function isNewViolation({ severity, causes, isUnchecked }: JsonObject): boolean {
  return (
    (severity === "violation" || severity === "anomaly") && causes === undefined && isUnchecked === undefined
  );
}

function titleOfFinding({ kind, details }: JsonObject): string | undefined {
  if (typeof kind !== "string" || kind === "other") return undefined;
  const { write, servers } = fieldsOf(details);
  const isOnNoDisk = write !== undefined && Array.isArray(servers) && servers.length === 0;
  return titleOfName(isOnNoDisk ? "lost-write" : kind);
}
