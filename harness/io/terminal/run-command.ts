import { CommanderError } from "commander";
import { InputError, OperationError } from "../../../model/errors.ts";
import { describeBug } from "./bug.ts";
import { complain, printNote } from "./command-line.ts";
import { exitCodes } from "./exit-codes.ts";

/**
 * Runs a command and resolves to its exit code: 0 all hold, 1 violated, 2 unknown, 3 a known defect of the
 * servers, 64 wrong usage or unreadable input, 70 an internal error, or the cluster could not start. An error
 * becomes one readable line.
 */
export async function exitCodeOfCommand(command: () => Promise<void>): Promise<number> {
  process.exitCode = 0;
  try {
    await command();
    return Number(process.exitCode);
  } catch (error) {
    return report(error);
  }
}

function report(error: unknown): number {
  // Help and the version have been printed.
  if (error instanceof CommanderError && error.exitCode === 0) return exitCodes.holds;
  if (error instanceof InputError) {
    complain(error.message, error.hint);
    for (const line of error.details) printNote(line);
    return exitCodes.usage;
  }
  if (error instanceof OperationError) {
    complain(error.message, error.hint);
    return exitCodes.internal;
  }
  if (error instanceof Error && "syscall" in error) {
    const isFull = "code" in error && ["ENOSPC", "EDQUOT", "EFBIG"].includes(String(error.code));
    complain(error.message, isFull ? "free disk space" : "check that path or address, and its permissions");
    return exitCodes.internal;
  }
  printNote(`zabcheck: ${describeBug(error)}`);
  return exitCodes.internal;
}
