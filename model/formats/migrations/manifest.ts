/* The first form of version 2. It had other names, and its findings had no incidents. */
import { type Json, type JsonObject, fieldsOf, isRecord } from "../../json.ts";
import {
  type Edit,
  type Migration,
  inFields,
  inItems,
  inTurn,
  itemsOf,
  objectsOf,
  renaming,
  stringsOf,
} from "./edit.ts";
import { dimensionsOfSettings, highId, migrateCommand, withPatchKeys } from "./options.ts";

export const withTestedCount: Edit = renaming({ struck: "tested" });

const migrateFailpoints = inFields({ run: withTestedCount, build: withTestedCount });

export const migrateEvidence: Edit = inFields({ failpoints: migrateFailpoints });

const withNewNames = inFields({
  command: migrateCommand,
  report: inFields({ command: migrateCommand }),
  spec: withPatchKeys,
  build: renaming({ repairs: "patches" }),
  failpoints: migrateFailpoints,
  evidence: migrateEvidence,
});

export const migrateManifest: Migration = (content, { withIncidents }) => {
  const manifest = withNewNames(withDimensions(content));
  const { kind, verdicts, stoppedNs } = fieldsOf(manifest);
  const findings = objectsOf(verdicts).flatMap((verdict) => objectsOf(verdict["findings"]));
  if (kind !== "run" || findings.length === 0 || findings.some((each) => "incident" in each)) return manifest;
  const quoted = objectsOf(verdicts).flatMap(({ violation }) => objectsOf(fieldsOf(violation)["events"]));
  const dated = inItems(inFields({ findings: inItems((finding) => withTime(finding, quoted, stoppedNs)) }));
  return inFields({ verdicts: inTurn(dated, withIncidents) })(manifest);
};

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

/**
 * What the disks showed had no time. It gets that of its last event, or of the first response from its zxid on,
 * as far as the manifest quotes them. Otherwise it gets the end of the run.
 */
function withTime(finding: Json, quoted: readonly JsonObject[], endNs: Json | undefined): Json {
  if (!isRecord(finding) || "timeNs" in finding) return finding;
  const last = itemsOf(finding["events"]).at(-1);
  const showing = quoted.filter(({ index, zxid }) =>
    last === undefined ? Number(zxid) >= Number(finding["zxid"]) : index === last,
  );
  const times = [...showing.map(({ time }) => time), endNs].filter((time) => typeof time === "number");
  return times.length === 0 ? finding : { ...finding, timeNs: Math.min(...times) };
}
