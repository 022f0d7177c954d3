import { OperationError } from "../../model/errors.ts";

/**
 * The error of a server that could not listen, for the user. `option`: the option that selects another port.
 */
export function unusablePort(port: number, option: string, error: unknown): OperationError {
  const { code, message } = error as NodeJS.ErrnoException;
  const reasons: Readonly<Record<string, string>> = { EADDRINUSE: "is in use", EACCES: "is not allowed" };
  const reason = reasons[code ?? ""] ?? message;
  return new OperationError(
    "port-in-use",
    `port ${port} ${reason}`,
    `choose another one with ${option}`,
    error,
  );
}
