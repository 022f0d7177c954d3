import { type ClientRequest, OperationError } from "../../model/index.ts";
import type { Session, Performed } from "./session.ts";

const attemptsMax = 20;

/** Creates a znode, and tries again until the response is known. Throws OperationError if it never is. */
export function createIfAbsent(session: Session, path: string, data: string): Promise<void> {
  return performUntilExists(session, path, { op: "create", path, data, mode: "persistent" });
}

/** The same for any request that creates this path, such as a multi. */
export async function performUntilExists(
  session: Session,
  path: string,
  request: ClientRequest,
): Promise<void> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    if (existsAfter(await session.perform(request))) return;
  }
  throw new OperationError(
    "workload",
    `${path} could not be created`,
    "see the servers' logs in the run's directory",
  );
}

/** True if the outcome of a create shows that the znode exists, whoever has created it. */
export function existsAfter(creation: Performed): boolean {
  return creation.type === "ok" || (creation.type === "fail" && creation.error === "NodeExists");
}
