/* The options of a run as 1.0.0 first had them: in plans, in manifests, and in commands. */
import { type Json, type JsonObject, isRecord } from "../../json.ts";
import { type Edit, type Migration, inFields, inItems, renaming, stringsOf } from "./edit.ts";

export const withPatchKeys: Edit = renaming({ repairs: "patches", ownRepair: "ownPatch" });

/** The `firstId` that the dimension `high-ids` sets. */
export const highId = 201;

export const migratePlan: Migration = (content, { note }) => {
  if (!isRecord(content)) return content;
  const { record, ...plan } = content;
  if (record === true) note("record has no effect; remove it, and use npm run track-record instead");
  const migrateRun: Edit = (run) =>
    isRecord(run) ? withPatchKeys(withUpgradeTo(withoutFirstId(run, note))) : run;
  return inFields({ runs: inItems(migrateRun) })(plan);
};

/**
 * The fault `upgrade` led from a run's release to the default one, and now leads to the run's release. Only the
 * key `repairs`, which every printed plan had, shows that a run means the former.
 */
function withUpgradeTo(run: JsonObject): JsonObject {
  const upgrades = stringsOf([run["faults"] ?? []].flat()).some((list) =>
    list.split(",").includes("upgrade"),
  );
  const namesEnd = ["upgradeTo", "upgradeFrom", "image", "distribution"].some((key) => key in run);
  return "repairs" in run && upgrades && !namesEnd ? { ...run, upgradeTo: "3.10.0" } : run;
}

function withoutFirstId(run: JsonObject, note: (sentence: string) => void): JsonObject {
  const { firstId, ...others } = run;
  if (typeof firstId !== "number" || "dimensions" in run) return run;
  if (firstId === 1) return others;
  if (firstId !== highId)
    note(`firstId ${firstId} is read as "dimensions": "high-ids", whose ids begin at ${highId}; write that`);
  return { ...others, dimensions: "high-ids" };
}

/** What replaces a flag and its value. */
const flagsWithValue = new Map<string, (value: string) => readonly string[]>([
  ["--repairs", (defects) => ["--patches", defects]],
  ["--own-repair", (file) => ["--own-patch", file]],
  ["--path", (name) => ["--schedule", `model:${name}`]],
  ["--first-id", (id) => (id === "1" ? [] : ["--dimensions", "high-ids"])],
]);

const switches = new Map<string, readonly string[]>([
  ["--no-repairs", ["--no-patches"]],
  ["--record", []],
]);

/** The options of `explore` are those of a model, which may be the user's. */
const changedCommands = ["run", "replay", "nightly", "reproduce"];

/** The arguments of `zabcheck`. */
export const migrateWords: Edit = (value) => {
  const words = stringsOf(value);
  if (!changedCommands.includes(words[0] ?? "")) return value;
  const migrated: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    const replace = at + 1 < words.length ? flagsWithValue.get(word) : undefined;
    migrated.push(...(replace?.(words[++at]!) ?? switches.get(word) ?? [word]));
  }
  return migrated;
};

/** One word of a shell, with its quotes. */
const shellWord = /(?:'[^']*'|\\.|[^\s'\\])+/gs;

/** A command that a report offers to the user. */
export const migrateCommand: Edit = (command) => {
  if (typeof command !== "string") return command;
  const [program, ...words] = command.match(shellWord) ?? [];
  const migrated = stringsOf(migrateWords(words));
  return migrated.join(" ") === words.join(" ") ? command : [program, ...migrated].join(" ");
};

/** The dimension for each group of settings that `--vary` drew, by the group's first setting. */
const dimensionOfSetting = new Map([
  ["observers", "observer"],
  ["snapCount", "frequent-snapshots"],
  ["commitLogCount", "short-commit-log"],
  ["autopurge.purgeInterval", "purge"],
  ["snapshot.compression.method", "compression"],
  ["serverCnxnFactory", "netty"],
  ["netty.advancedFlowControl.enabled", "flow-control"],
  ["localSessionsEnabled", "local-sessions"],
  ["watchManagerName", "optimized-watches"],
  ["observerMasterPort", "observer-master"],
  ["globalOutstandingLimit", "few-outstanding"],
  ["flushDelay", "small-batches"],
  ["learner.asyncSending", "async-sockets"],
  ["request_throttle_max_requests", "throttling"],
  ["txnLogSizeLimitInKb", "small-logs"],
  ["readonlymode.enabled", "read-only-mode"],
]);

/** These settings were drawn on their own, but had no effect without another. */
const neededDimensions = new Map([
  ["flow-control", "netty"],
  ["observer-master", "observer"],
]);

export function dimensionsOfSettings(settings: readonly Json[]): readonly string[] {
  const names = [...dimensionOfSetting].filter(([name]) => settings.includes(name)).map(([, name]) => name);
  return names.filter((name) => names.includes(neededDimensions.get(name) ?? name));
}
