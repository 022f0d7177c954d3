import { spawn } from "node:child_process";
import { once } from "node:events";
import { statSync, writeFileSync } from "node:fs";
import { journalFile, MutationJournal } from "./journal.ts";
import { original } from "./switch.ts";

/**
 * Tries all mutants in a warm process. Each round adds the tests up to a greater processor time, so that only
 * the mutants that quick tests have missed meet slow ones. Throws if a test fails on the original code.
 */
export async function tryInRounds(testFiles: readonly string[], roundsMs: readonly number[]): Promise<void> {
  writeFileSync(journalFile, "");
  await tryRound(testFiles, 0);
  for (const msMax of roundsMs) {
    const journal = new MutationJournal();
    const tests = [...journal.tests.values()].filter(
      (test) => test.ms <= msMax && journal.pending(test).length > 0,
    );
    if (tests.length > 0)
      await tryRound(
        quickestFirst(
          tests.map(({ file }) => file),
          journal,
        ),
        msMax,
      );
    console.log(`${new MutationJournal().killed.size} killed by tests of up to ${msMax} ms`);
  }
}

async function tryRound(files: readonly string[], msMax: number): Promise<void> {
  // Each repetition has one mutant less.
  for (;;) {
    const { hasPassed, output } = await runVitest(files, { ZABCHECK_MUTATION_TEST_MS: String(msMax) });
    if (hasPassed) return;
    const journal = new MutationJournal();
    const { last } = journal;
    if (last?.type !== "trying" || last.id === original)
      throw new Error(`tests fail without a mutant:\n${output}`);
    // It has crashed or hung the process.
    journal.add({ type: "killed", ids: [last.id] });
  }
}

/** Tries a mutant in a process of its own, in which it is active from the start. */
export async function tryAlone(
  id: number,
  testFiles: readonly string[],
  journal: MutationJournal,
): Promise<void> {
  journal.add({ type: "trying", id, limitMs: startMsMax });
  const { hasPassed } = await runVitest(quickestFirst(testFiles, journal), { ZABCHECK_MUTANT: String(id) });
  if (!hasPassed) journal.add({ type: "killed", ids: [id] });
}

function quickestFirst(files: readonly string[], { tests }: MutationJournal): readonly string[] {
  const totalMs = new Map<string, number>();
  for (const { file, ms } of tests.values()) totalMs.set(file, (totalMs.get(file) ?? 0) + ms);
  return [...new Set(files)].sort((a, b) => (totalMs.get(a) ?? 0) - (totalMs.get(b) ?? 0));
}

const startMsMax = 20_000;
/** A process hangs if it is silent for this much longer than twice the limit of its test. */
const graceMs = 10_000;

async function runVitest(
  files: readonly string[],
  variables: NodeJS.ProcessEnv,
): Promise<{ readonly hasPassed: boolean; readonly output: string }> {
  const words = [
    "node_modules/vitest/vitest.mjs",
    "run",
    "--config",
    "harness/testing/mutation/vitest.config.ts",
    ...files,
  ];
  // With a seed, a property tries the same cases on each mutant. With CI, no mutant can write a snapshot.
  const env = { ZABCHECK_TEST_SEED: "1", ...process.env, CI: "1", ...variables };
  const child = spawn(process.execPath, ["--max-old-space-size=1024", ...words], { env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  const watchdog = setInterval(() => {
    const lateMs = Date.now() - statSync(journalFile).mtimeMs - graceMs;
    const last = lateMs > 0 ? new MutationJournal().last : undefined;
    if (last?.type === "trying" && lateMs > 2 * last.limitMs) child.kill("SIGKILL");
  }, 1000);
  const [code] = await once(child, "close");
  clearInterval(watchdog);
  return { hasPassed: code === 0, output };
}
