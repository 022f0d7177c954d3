/*
 * `npm run test:mutation`: how many small changes of the checkers do their tests notice? With `--models`: how
 * many changes of the models does an exploration notice? See ../README.md.
 *
 * The mutants are those of StrykerJS. Its runner is not used: it cannot draw a sample, and it starts a run of
 * vitest for each mutant, which takes seconds, while most of our tests take a millisecond.
 */
import { createHash, randomInt } from "node:crypto";
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { fateOf, modelsByPath } from "./explorations.ts";
import { MutationJournal } from "./journal.ts";
import { instrument, type SourceMutant } from "./mutants.ts";
import { tryAlone, tryInRounds } from "./trials.ts";

/** The checkers of histories, disks and causes. */
const defaultPaths = [
  "verdicts/guarantee-check",
  "verdicts/blame",
  "histories/zookeeper",
  "histories/recipes",
  "histories/linearizability",
  "servers/transaction-logs",
  "servers/diagnosis",
  "servers/server-logs",
  "servers/attribution",
].map((name) => `checkers/${name}`);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    size: { type: "string", default: "300" },
    seed: { type: "string", default: String(randomInt(1e9)) },
    quick: { type: "boolean", default: false },
    models: { type: "boolean", default: false },
    slow: { type: "boolean", default: false },
  },
});
console.log(`seed ${values.seed}`);

const root = values.models ? "model" : "checkers";
const allPaths = values.models ? [...modelsByPath.keys()] : defaultPaths;
const paths = positionals.length > 0 ? positionals : allPaths;
const files = readdirSync(root, { recursive: true, encoding: "utf8" })
  .map((name) => `${root}/${name}`)
  .filter((file) => file.endsWith(".ts"))
  .sort();
const sources = files.filter(
  (file) => paths.some((path) => file.startsWith(path)) && !/\.(test|bench)\.ts$|\/testing\//.test(file),
);
const folders = [...new Set(sources.map(folderOf))];
const { mutants, build } = await instrument(sources);
const sample = draw(mutants, Number(values.size));
if (sample.length === 0) throw new Error(`no mutants: expected paths below ${root}/, and a positive --size`);
console.log(`${sample.length} of ${mutants.length} mutants in ${sources.length} files`);
build(sample);

if (values.models) tryExplorations();
else await tryTests();

function tryExplorations(): void {
  const fates = sample.map((mutant) => {
    const { file, line, before, after } = mutant;
    const fate = fateOf(mutant);
    console.log(`${file}:${line} ${fate}: ${brief(before)}  ->  ${brief(after)}`);
    return fate;
  });
  for (const [fate, { length }] of Map.groupBy(fates, String))
    console.log(`${fate}: ${length} of ${fates.length}`);
}

async function tryTests(): Promise<void> {
  // The checkers put their verdicts together, and the tests of that wording stand beside the sentences.
  const tests = [...new Set([...folders, "checkers/verdicts/sentences"])].flatMap(testsIn);
  await tryInRounds(tests, values.quick ? [10, 100] : [10, 100, 500, Infinity]);
  const journal = new MutationJournal();
  for (const { id, file } of values.quick ? [] : sample) {
    const reaching = journal.reachedOnce.get(id);
    if (reaching !== undefined && !journal.killed.has(id))
      await tryAlone(id, [...reaching, ...testsIn(folderOf(file))], journal);
  }

  const covered = new Set([...journal.tests.values()].flatMap(({ reached }) => reached));
  for (const { id, file, line, before, after } of sample.filter((each) => !journal.killed.has(each.id))) {
    const fate = journal.reachedOnce.has(id)
      ? "survived (static)"
      : covered.has(id)
        ? "survived"
        : "uncovered";
    console.log(`${file}:${line} ${fate}: ${brief(before)}  ->  ${brief(after)}`);
  }
  for (const folder of folders)
    printScore(
      folder,
      sample.filter(({ file }) => folderOf(file) === folder),
      journal,
    );
  printScore("all", sample, journal);
}

/** "checkers/histories/recipes" for everything in that folder; "checkers/verdicts/blame" for blame.ts and its test. */
function folderOf(file: string): string {
  return file.split(/[/.]/, 3).join("/");
}

function testsIn(folder: string): readonly string[] {
  const test = values.slow ? /^[^.]+(\.slow)?\.test\.ts$/ : /^[^.]+\.test\.ts$/;
  return files.filter((file) => folderOf(file) === folder && test.test(file)).map((file) => resolve(file));
}

/** A uniform sample, in the order of the sources. */
function draw(all: readonly SourceMutant[], size: number): readonly SourceMutant[] {
  const lots = all.map((mutant) => ({
    mutant,
    lot: createHash("sha256").update(`${values.seed} ${mutant.id}`).digest(),
  }));
  const drawn = lots.sort((a, b) => a.lot.compare(b.lot)).slice(0, size);
  return drawn.map(({ mutant }) => mutant).sort((a, b) => a.id - b.id);
}

function brief(code: string): string {
  const line = code.replaceAll(/\s+/g, " ");
  return line.length <= 70 ? line : `${line.slice(0, 70)}…`;
}

function printScore(name: string, own: readonly SourceMutant[], journal: MutationJournal): void {
  const killed = own.filter(({ id }) => journal.killed.has(id)).length;
  if (own.length > 0)
    console.log(`${name}: ${killed} of ${own.length} killed (${((100 * killed) / own.length).toFixed(1)} %)`);
}
