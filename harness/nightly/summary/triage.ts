import { existsSync } from "node:fs";
import { dirname, resolve, sep } from "node:path";
import { z } from "zod";
import { outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import { readStored } from "../../../model/formats/index.ts";
import { InputError } from "../../../model/index.ts";
import type {
  AcceptedFailure,
  JobFailure,
  JobResult,
  JobTopic,
  PlannedJob,
  TriageReport,
} from "../../../results/nightly/index.ts";
import { fields, firstIssue, readTextFile } from "../../io/files/json-file.ts";
import { parseJsonSequence } from "../../io/files/parse-json.ts";

const defaultFile = "zabcheck-triage.json";
const hint = "expected a list of entries as in docs/triage.md";
const placeholder = "YOUR-ISSUE";
const suggestedMs = 30 * 86_400_000;

const text = z.string().min(1);
const patchSchema = fields({ patch: text, issue: text.exactOptional() });
const acceptedSchema = fields({
  incident: z.string("expected the title of an incident, as the summary prints it").min(1),
  on: text.exactOptional(),
  in: text.exactOptional(),
  faults: text.exactOptional(),
  issue: text,
  until: z.iso.date("expected its last day, such as 2027-01-31"),
});

/** The user's decisions about failures (docs/triage.md). */
export interface TriageFile {
  readonly file: string;
  readonly accepted: readonly AcceptedFailure[];
  /** The absolute paths of files with Byteman rules. */
  readonly patches: readonly string[];
  /** The place of each accepted failure in the file. One written entry may accept several. */
  readonly positions?: ReadonlyMap<AcceptedFailure, number>;
  /** A sentence for each entry that has to be rewritten. */
  readonly notes?: readonly string[];
}

export const noTriage: TriageFile = { file: defaultFile, accepted: [], patches: [] };

/** Reads that file, or else the one in the working directory, if there is one. Throws InputError. */
export function readTriage(given: string | undefined): TriageFile {
  if (given === undefined && !existsSync(defaultFile)) return noTriage;
  const file = given ?? defaultFile;
  const parse = <Value>(schema: z.ZodType<Value>, value: unknown, place: string): Value => {
    const parsed = schema.safeParse(value);
    if (!parsed.success) throw new InputError(`${place}: ${firstIssue(parsed.error)}`, hint);
    return parsed.data;
  };
  const patches: string[] = [];
  const notes: string[] = [];
  const positions = new Map<AcceptedFailure, number>();
  // A summary prints one entry, or a list of them. Users paste them one after the other, or into a list.
  const list = parseJsonSequence(readTextFile(file, hint), file, hint).flat(2);
  for (const [at, written] of parse(z.array(z.looseObject({})), list, file).entries()) {
    const where = `${file}: entry ${at + 1}`;
    const note = (sentence: string): void => void notes.push(`${where}: ${sentence}.`);
    // Each is read by itself, so that an error has its number in the user's file.
    for (const entry of readStored<readonly object[]>("triage file", [written], { where, note })) {
      if ("patch" in entry) patches.push(resolve(dirname(file), parse(patchSchema, entry, where).patch));
      else positions.set(parse(acceptedSchema, entry, where), at);
    }
  }
  if (positions.keys().some(({ issue }) => issue === placeholder))
    notes.push(`${file}: replace ${placeholder} by the name of your issue.`);
  for (const path of patches) readTextFile(path, `${file} names it as a patch`);
  return { file, accepted: [...positions.keys()], patches, positions, notes };
}

/** The results as they count under a triage file. */
export function afterTriage(
  file: TriageFile,
  startedAt: string,
  jobs: readonly PlannedJob[],
  results: ReadonlyMap<string, JobResult>,
): ReadonlyMap<string, JobResult> {
  const triage = new Triage(file, startedAt);
  const topics = new Map(jobs.map(({ id, topic }) => [id, topic]));
  return new Map(results.entries().map(([id, result]) => [id, triage.apply(topics.get(id)!, result)]));
}

/** Applies a triage file to the jobs of one nightly run. */
export class Triage {
  readonly #file: TriageFile;
  readonly #startedAt: string;
  readonly #current: readonly AcceptedFailure[];
  readonly #matched = new Set<AcceptedFailure>();
  readonly #unaccepted: { readonly topic: JobTopic; readonly failure: JobFailure }[] = [];

  constructor(file: TriageFile, startedAt: string) {
    this.#file = file;
    this.#startedAt = startedAt;
    this.#current = file.accepted.filter(({ until }) => dayOf(Date.parse(startedAt)) <= until);
  }

  /** An accepted incident or symptom becomes a known defect, named after the issue. */
  apply(
    topic: JobTopic,
    result: JobResult,
    needsNoEntry: (title: string) => boolean = () => false,
  ): JobResult {
    const failed = result.failed.map((failure) => this.#applyTo(topic, failure, needsNoEntry(failure.title)));
    const isAccepted = failed.some(({ accepts }) => accepts !== undefined);
    if (!isAccepted && !failed.some(({ verdict }) => verdict === "violated")) return result;
    // No failure is better than a known defect, so the job can never come to hold.
    return { ...result, failed, verdict: outcomeOf([{ verdict: "known-defect" }, ...failed]) };
  }

  #applyTo(topic: JobTopic, failure: JobFailure, needsNoEntry: boolean): JobFailure {
    const { title, verdict, summary, faults, isSymptom, checks = [] } = failure;
    if (verdict !== "violated" && isSymptom !== true) return failure;
    const entry = this.#current.find(
      (each) =>
        each.incident === title &&
        (each.on ?? topic.where) === topic.where &&
        [undefined, topic.name, this.#relativeName(topic)].includes(each.in) &&
        (each.faults ?? faults) === faults,
    );
    if (entry === undefined) {
      if (!needsNoEntry) this.#unaccepted.push({ topic, failure });
      return failure;
    }
    this.#matched.add(entry);
    const { issue, until } = entry;
    return {
      title: issue,
      verdict: "known-defect",
      summary: `Accepted until ${until}: ${title}: ${summary}`,
      checks,
      accepts: title,
    };
  }

  /** A job knows a user's model by its absolute path, which differs in each checkout. */
  #relativeName({ name }: JobTopic): string {
    return name.replaceAll(resolve(dirname(this.#file.file)) + sep, "./");
  }

  /** Call it after the last job. */
  report(): TriageReport {
    const { file, accepted, positions, notes = [] } = this.#file;
    const writtenAs = (entry: AcceptedFailure): unknown => positions?.get(entry) ?? entry;
    const matched = new Set([...this.#matched].map(writtenAs));
    // A bug that shows without faults would show beside any, so no list of them could name it.
    const withoutFaults = new Set(
      this.#unaccepted
        .filter(({ failure }) => failure.faults === "none")
        .map(({ topic, failure }) => `${failure.title} ${topic.where}`),
    );
    const entries = this.#unaccepted.map(({ topic, failure: { title, faults } }) => ({
      incident: title,
      on: topic.where,
      // A bug of the servers has one title in all workloads.
      ...(topic.kind !== "run" && { in: this.#relativeName(topic) }),
      ...(faults !== undefined && !withoutFaults.has(`${title} ${topic.where}`) && { faults }),
      issue: placeholder,
      until: dayOf(Date.parse(this.#startedAt) + suggestedMs),
    }));
    const suggested = [...new Map(entries.map((entry) => [JSON.stringify(entry), entry])).values()];
    return {
      file,
      suggested,
      expired: accepted.filter((entry) => !this.#current.includes(entry)),
      unmatched: this.#current.filter((entry) => !matched.has(writtenAs(entry))),
      ...(notes.length > 0 && { notes }),
    };
  }
}

function dayOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, "YYYY-MM-DD".length);
}
