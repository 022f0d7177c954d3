import { basename, dirname, join } from "node:path";
import { redactData } from "../../../model/secrets.ts";
import { nightlyFiles, type NightlySummary } from "../../../results/nightly/index.ts";
import { inlineEntry, StoreReader } from "../../../results/site/index.ts";
import { unwritable, writeAtomically } from "../../../results/store/index.ts";
import { junitOf } from "./junit.ts";
import { markdownOf } from "./markdown.ts";

/**
 * Writes a nightly run's summary in all its forms: the JSON first, because the page is made from it. Throws
 * OperationError if it cannot.
 */
export function writeSummary(directory: string, givenSummary: NightlySummary): void {
  const summary = redactData(givenSummary);
  try {
    writeAtomically(join(directory, nightlyFiles.summary), `${JSON.stringify(summary, null, 1)}\n`);
    writeAtomically(join(directory, nightlyFiles.markdown), markdownOf(summary));
    writeAtomically(join(directory, nightlyFiles.junit), junitOf(summary));
  } catch (error) {
    throw unwritable(directory, error);
  }
  const page = renderPage(directory, summary.zabcheck);
  try {
    writeAtomically(join(directory, nightlyFiles.page), page);
  } catch (error) {
    throw unwritable(directory, error);
  }
}

/** The self-contained page of a nightly run, made from the files in its directory. */
function renderPage(directory: string, zabcheckVersion: string): string {
  // A nightly run lies at RESULTS/nightly-PLAN/TIME-SEED. Its id in the store is its path below RESULTS.
  const planFolder = dirname(directory);
  const results = dirname(planFolder);
  const id = `${basename(planFolder)}/${basename(directory)}`;
  // No job runs any more when the summary is written.
  const isAlive = (): boolean => false;
  return inlineEntry(new StoreReader(results, zabcheckVersion, isAlive), id);
}
