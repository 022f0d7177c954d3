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
  const plan = dirname(directory);
  const reader = new StoreReader(dirname(plan), summary.zabcheck, () => false);
  const page = inlineEntry(reader, `${basename(plan)}/${basename(directory)}`);
  try {
    writeAtomically(join(directory, nightlyFiles.page), page);
  } catch (error) {
    throw unwritable(directory, error);
  }
}
