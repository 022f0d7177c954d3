import { isIP } from "node:net";
import { OperationError } from "../../../model/errors.ts";

/** True for an address that other machines cannot reach. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || (isIP(host) === 4 && host.startsWith("127."));
}

/**
 * The error of a server that could not listen, for the user. `option`: the option that selects another port.
 */
export function unusablePort(port: number, option: string, error: unknown): OperationError {
  const { code, message } = error as NodeJS.ErrnoException;
  const reasons: Readonly<Record<string, string>> = { EADDRINUSE: "is in use", EACCES: "is not allowed" };
  const reason = reasons[code ?? ""] ?? `cannot be used: ${message}`;
  return new OperationError(
    "port-in-use",
    `port ${port} ${reason}`,
    `choose another one with ${option}`,
    error,
  );
}
