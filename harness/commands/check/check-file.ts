import { existsSync } from "node:fs";
import { join } from "node:path";
import { checkEvidence } from "../../../checkers/evidence/index.ts";
import { storedVerdict } from "../../../checkers/verdicts/verdict.ts";
import { AmbiguousHistory, InputError } from "../../../model/errors.ts";
import { gatherEvidence } from "./file-evidence.ts";
import type { CheckedInput, FileOutcome } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";
import { type HistoryFile, openHistory } from "./history-file.ts";
import { namesItsType } from "./resolve-type.ts";
import { workloadOfRun } from "./run-beside.ts";

/**
 * Checks one history, or the directory of a run. Each way of checking loads its code only when it is used.
 */
export async function checkFile(file: string, flags: CheckFlags): Promise<CheckedInput> {
  // With one of these options, only the history in a run's directory is checked, like any other file.
  const asksForHistory = flags.as !== undefined || flags.initial !== undefined;
  if (isRunDirectory(file) && !asksForHistory) {
    const { checkRun } = await import("./check-run.ts");
    return checkRun(file, flags);
  }

  flags.given.refuse(["--workload"], "a history", "use --as");
  if (flags.save === true)
    throw new InputError(
      `--save: ${file} is not checked as a run`,
      "give the directory of a run, without --as",
    );

  const startMs = performance.now();
  const input = await openHistory(file, flags);
  const readSeconds = (performance.now() - startMs) / 1000;
  try {
    const { format, operations } = input;
    const read = input.file === file ? {} : { read: input.file };
    const shown: CheckedInput["shown"] = () => {
      const { table, ...history } = input.loaded!;
      return { ...history, events: table.select() };
    };
    return { file, ...read, format, readSeconds, operations, ...(await checkHistory(input, flags)), shown };
  } catch (error) {
    if (error instanceof AmbiguousHistory) throw new InputError(`${file}: ${error.message}`, error.hint);
    throw input.explain(error);
  }
}

type Checked = Omit<FileOutcome, "file" | "readSeconds" | "operations">;

async function checkHistory(input: HistoryFile, flags: CheckFlags): Promise<Checked> {
  const startMs = performance.now();
  let checked: Omit<Checked, "seconds">;
  if (flags.as !== undefined || input.partial !== undefined || namesItsType(input)) {
    checked = await checkAsNamed(input, flags);
  } else {
    const { checkAsAssumedType } = await import("./assume-type.ts");
    checked = await checkAsAssumedType(input, flags, (as) => checkAsNamed(input, { ...flags, as }));
  }
  const seconds = (performance.now() - startMs) / 1000;
  return { ...checked, seconds };
}

async function checkAsNamed(input: HistoryFile, flags: CheckFlags): Promise<Omit<Checked, "seconds">> {
  const { evidence, initial, reading, observations, warnings } = await gatherEvidence(input, flags);
  const { outcome, verdicts, withoutEvidence } = await checkEvidence(evidence);
  return {
    verdict: outcome,
    ...(initial && { initial }),
    ...(reading && { reading }),
    warnings: [...input.warnings, ...warnings],
    checks: verdicts.map(storedVerdict),
    ...(withoutEvidence.length > 0 && { withoutEvidence }),
    observations,
  };
}

function isRunDirectory(path: string): boolean {
  if (workloadOfRun(path) !== undefined) return true;
  // A run with a damaged manifest still counts. Otherwise only its history would be checked, and might hold.
  return ["manifest.json", "servers"].every((name) => existsSync(join(path, name)));
}
