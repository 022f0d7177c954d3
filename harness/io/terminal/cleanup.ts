import { messageOf, redact } from "../../../model/index.ts";

/**
 * Performs a cleanup, and reports its failure instead of throwing it. A thrown error would replace the
 * verdict, or the earlier error that says what went wrong.
 */
export async function tryCleanup(cleanup: () => unknown, report: (warning: string) => void): Promise<void> {
  try {
    await cleanup();
  } catch (error) {
    report(`the cleanup failed: ${redact(messageOf(error))}`);
  }
}
