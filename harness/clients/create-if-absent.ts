import { OperationError } from "../../model/index.ts";
import type { Session, Performed } from "./session.ts";

const attemptsMax = 20;

/** Creates a znode, and tries again until the response is known. Throws OperationError if it never is. */
export async function createIfAbsent(session: Session, path: string, data: string): Promise<void> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const performed = await session.perform({ op: "create", path, data, mode: "persistent" });
    if (performed.type === "ok") return;
    if (performed.type === "fail" && performed.error === "NodeExists") return;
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
