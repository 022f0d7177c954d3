/* Version 2 of a nightly run's files, which listed failed checks instead of incidents. */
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
import { migrateEvidence, withTestedCount } from "./manifest.ts";
import { dimensionsOfSettings, migrateCommand, migratePlan, migrateWords } from "./options.ts";
import { titleOfName } from "./titles.ts";
import { migrateTriage } from "./triage.ts";

/**
 * `nightly` writes its defaults into the plan, and resumes only an equal plan. It gave `repairs` to each run
 * in Docker, and now also gives them `coverage`.
 */
const withCoverage: Edit = (run) => (isRecord(run) && "repairs" in run ? { ...run, coverage: true } : run);

export const migrateNightlyRun: Migration = (content, context) =>
  inFields({
    plan: inTurn(inFields({ runs: inItems(withCoverage) }), (plan) => migratePlan(plan, context)),
    jobs: inItems(inFields({ words: migrateWords })),
  })(content);

const migrateResult: Edit = inTurn(
  renaming({ repairs: "patches" }),
  inFields({ command: migrateCommand, evidence: migrateEvidence, failed: migrateFailed }),
);

export const migrateJournalLine: Edit = inFields({ result: migrateResult });

export const migrateSummary: Migration = (content, context) => {
  const jobs = objectsOf(fieldsOf(content)["jobs"]);
  const entries: Edit = (list) => migrateTriage(list, context);
  return inFields({
    command: migrateCommand,
    failures: (groups) => (Array.isArray(groups) ? migrateGroups(objectsOf(groups), jobs) : groups),
    gone: inItems(renaming({ property: "title" })),
    jobs: inItems(migrateResult),
    dropped: inItems(migrateResult),
    coverage: inFields({
      failpoints: inItems(withTestedCount),
      restartedWith: inItems((settings) => dimensionsOfSettings(itemsOf(settings))),
    }),
    triage: inFields({ suggested: entries, expired: entries, unmatched: entries }),
  })(content);
};

/** The failures of one job. Those of today have a `title`, and not a `name`. */
function migrateFailed(failed: Json): Json {
  const checks = objectsOf(failed);
  if (!checks.some((check) => "name" in check)) return failed;
  return mergedBy(checks.map(asFailure), ({ title, verdict }) => [title, verdict]);
}

/** A violated check gets the title of its first finding, if the kind gives one. */
function asFailure({ name = null, ...failure }: JsonObject): JsonObject {
  const { verdict, summary, findings } = failure;
  const [kind] = stringsOf(findings);
  if (verdict === "violated" && kind !== undefined)
    return { ...failure, title: titleOfName(kind) ?? name, checks: [name], isUngrouped: true };
  // An accepted failure has kept only its issue.
  const isAccepted = typeof summary === "string" && summary.startsWith("Accepted until ");
  return { ...failure, title: name, ...(isAccepted && { isUngrouped: true }) };
}

/** A group was one check in one place. Now it is one title in all places. */
function migrateGroups(groups: readonly JsonObject[], jobs: readonly JsonObject[]): Json {
  const jobsById = new Map(jobs.map((job) => [job["id"], job]));
  const migrated = groups.map((written): JsonObject => {
    const { property = null, run: _, ...group } = written;
    const own = objectsOf(group["jobs"]).map(({ id }) => fieldsOf(jobsById.get(id)));
    const topics = own.map(({ topic }) => fieldsOf(topic));
    const findings = own
      .flatMap(({ failed }) => objectsOf(failed))
      .filter(({ name }) => name === property)
      .flatMap((check) => stringsOf(check["findings"]));
    const failure = asFailure({
      ...group,
      name: property,
      ...(findings.length > 0 && { findings: distinct(findings) }),
    });
    const { kind, name } = fieldsOf(topics[0]);
    return {
      ...fieldsOf(
        inFields({ jobs: inItems(inFields({ command: migrateCommand })), shrunk: migrateCommand })(failure),
      ),
      key: [failure["title"], ...(kind === "run" ? [] : [name])].map(String).join(" | "),
      places: distinct(topics.map(({ name = null, where = null }) => ({ name, where }))),
    };
  });
  return mergedBy(migrated, ({ key, verdict }) => [key, verdict]);
}

/** Failures with the same identity become one. It has the sentences of the first, and the lists of all. */
function mergedBy(
  failures: readonly JsonObject[],
  identity: (failure: JsonObject) => readonly (Json | undefined)[],
): readonly JsonObject[] {
  const merged = new Map<string, JsonObject>();
  for (const failure of failures) {
    const key = JSON.stringify(identity(failure));
    const first = merged.get(key);
    merged.set(key, first === undefined ? failure : joined(first, failure));
  }
  return [...merged.values()];
}

function joined(first: JsonObject, second: JsonObject): JsonObject {
  const both = { ...second, ...first };
  const values = (name: string): readonly string[] => stringsOf([first[name] ?? null, second[name] ?? null]);
  for (const name of ["checks", "findings", "places", "jobs"])
    if (name in both) both[name] = distinct([...itemsOf(first[name]), ...itemsOf(second[name])]);
  if (!("key" in both)) return both;
  return {
    ...both,
    where: [...new Set(values("where").flatMap((places) => places.split("; ")))].join("; "),
    since: values("since").toSorted()[0] ?? null,
    isNew: first["isNew"] === true || second["isNew"] === true,
  };
}

function distinct(values: readonly Json[]): readonly Json[] {
  return [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
}
