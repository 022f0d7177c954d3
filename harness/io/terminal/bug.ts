/** The message for an error that no input should cause. */
export function describeBug(error: unknown): string {
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return (
    `internal error: ${stack}\n` +
    "Please report it as an issue in the repository from which you got zabcheck, with the command, this text and `zabcheck --version`."
  );
}
