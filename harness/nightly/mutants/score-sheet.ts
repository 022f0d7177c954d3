import { createHash, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { writeAtomically } from "../../../results/index.ts";
import { makeNightlyDirectory, nightlyRunsOfPlan } from "../../../results/nightly/index.ts";
import { type Locked, lockDirectory, resumeLocked } from "../scheduler/lock-directory.ts";
import type { NightlyRequest } from "../scheduler/nightly.ts";
import type { MutantScore } from "./score.ts";

/** The scores of one nightly run of the plan `mutants`, as far as it has come. */
export interface ScoreSheet extends Locked {
  readonly directory: string;
  readonly seed: number;
  readonly scores: readonly MutantScore[];
  /** Adds a score, and stores it at once. */
  add(score: MutantScore): void;
}

/** The file in the nightly run's directory. */
export const scoresFile = "mutants.json";

const names = z.array(z.string());
const scoreSchema: z.ZodType<MutantScore> = z.object({
  mutant: z.string(),
  tookEffect: z.boolean(),
  caughtBy: names,
  blamedOn: names,
  excusedBy: names,
  discounts: z.array(
    z.object({
      incident: z.string(),
      reason: z.string(),
      run: z.string().nullable(),
      control: z.string().nullable(),
    }),
  ),
  unfit: z.string().nullable(),
  skippedJobs: z.int(),
  seconds: z.number(),
  runs: z.int(),
  directory: z.string().nullable(),
});

const storedSchema = z.object({
  seed: z.int().nonnegative(),
  inputs: z.string().describe("a hash of the plan and the rules"),
  scores: z.array(scoreSchema),
});
type StoredSheet = z.infer<typeof storedSchema>;

/**
 * Continues the last nightly run if it is unfinished and has the same plan and rules; otherwise begins a new
 * one. `rules` are files. Throws OperationError if another process works on that nightly run.
 */
export async function openScoreSheet(request: NightlyRequest, rules: readonly string[]): Promise<ScoreSheet> {
  const { results, name, written, fresh } = request;
  const inputs = createHash("sha256")
    .update(JSON.stringify([written, rules, rules.map((path) => readFileSync(path, "utf8"))]))
    .digest("hex");
  const last = fresh ? undefined : nightlyRunsOfPlan(results, name).at(-1);
  const resumed = await resumeLocked(last, name, () => {
    const sheet = readStored(last!);
    if (sheet?.inputs !== inputs || (request.seed ?? sheet.seed) !== sheet.seed) return undefined;
    return sheet.scores.length < rules.length ? sheet : undefined;
  });
  if (resumed !== undefined) return sheetIn(last!, resumed);
  const seed = request.seed ?? randomBytes(4).readUInt32BE();
  const directory = makeNightlyDirectory(results, name, new Date().toISOString(), seed);
  return sheetIn(directory, { seed, inputs, scores: [], ...(await lockDirectory(directory, name)) });
}

function sheetIn(directory: string, { release, ...begun }: StoredSheet & Locked): ScoreSheet {
  const stored = { ...begun, scores: [...begun.scores] };
  const save = (): void =>
    writeAtomically(join(directory, scoresFile), `${JSON.stringify(stored, null, 1)}\n`);
  save();
  return {
    directory,
    release,
    seed: stored.seed,
    scores: stored.scores,
    add(score) {
      stored.scores.push(score);
      save();
    },
  };
}

/** Undefined for a nightly run that cannot be continued. Its files stay. */
function readStored(directory: string): StoredSheet | undefined {
  try {
    return storedSchema.parse(JSON.parse(readFileSync(join(directory, scoresFile), "utf8")));
  } catch {
    return undefined;
  }
}
