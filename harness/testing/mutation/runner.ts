import * as fc from "fast-check";
import { type RunnerTestCase, TestRunner } from "vitest";
import { type MeasuredTest, MutationJournal } from "./journal.ts";
import { activate, original, processorMs, takeReached } from "./switch.ts";

const { ZABCHECK_MUTANT: onlyMutant, ZABCHECK_MUTATION_TEST_MS: testMsMax } = process.env;
const journal = new MutationJournal();

/** Repeats each test with every living mutant that it reaches, without loading anything again. */
// oxlint-disable-next-line import/no-default-export -- vitest demands it
export default class MutationRunner extends TestRunner {
  async runTask(task: RunnerTestCase): Promise<void> {
    const run = TestRunner.getTestFn(task);
    // Nobody reads the counterexamples, so they need not be shrunk.
    fc.configureGlobal({ ...fc.readConfigureGlobal(), endOnFailure: true });
    if (onlyMutant !== undefined) {
      journal.add({ type: "trying", id: Number(onlyMutant), limitMs: limitFor(journal.tests.get(task.id)!) });
      return run();
    }
    const file = task.file.filepath;
    journal.add({ type: "reached-once", file, ids: takeReached() });
    if (!journal.tests.has(task.id)) {
      const beganMs = processorMs();
      await run();
      journal.add({
        type: "measured",
        test: task.id,
        file,
        ms: processorMs() - beganMs,
        reached: takeReached(),
      });
    }
    const measured = journal.tests.get(task.id)!;
    if (measured.ms <= Number(testMsMax)) await tryMutants(measured, run);
  }
}

async function tryMutants(measured: MeasuredTest, run: () => unknown): Promise<void> {
  const pending = journal.pending(measured);
  if (pending.length === 0) return;
  const passesWith = async (id: number): Promise<boolean> => {
    const limitMs = limitFor(measured);
    journal.add({ type: "trying", id, limitMs });
    activate(id, limitMs);
    try {
      await run();
      return true;
    } catch {
      return false;
    } finally {
      activate(original);
    }
  };
  const killed: number[] = [];
  for (const id of pending) if (!(await passesWith(id))) killed.push(id);
  takeReached();
  // A failure counts only if the original still passes. Otherwise the test cannot be repeated.
  const repeated = new Set((await passesWith(original)) ? takeReached() : []);
  journal.add({ type: "killed", ids: killed.filter((id) => repeated.has(id)) });
  journal.add({ type: "reached-once", file: measured.file, ids: pending.filter((id) => !repeated.has(id)) });
  journal.add({ type: "finished", test: measured.test });
}

function limitFor({ ms }: MeasuredTest): number {
  return 10 * ms + 500;
}
