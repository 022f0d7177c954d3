import { OperationError } from "../../model/index.ts";
import { connectEngine } from "../docker/engine/engine.ts";

/**
 * Says whether tests that need Docker can run: `describe.skipIf(docker.reason !==
 * undefined)(docker.title("..."), ...)`. Throws if there is no Docker Engine and ZABCHECK_REQUIRE_DOCKER=1 is
 * set, because a skipped test would then hide a problem.
 */
export interface DockerForTests {
  /** The reason why they cannot. */
  readonly reason: string | undefined;
  /** The title of a group of tests, with the reason if it is skipped. */
  title(name: string): string;
}

export async function dockerForTests(): Promise<DockerForTests> {
  let reason: string | undefined;
  try {
    await connectEngine();
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    if (process.env["ZABCHECK_REQUIRE_DOCKER"] === "1") throw error;
    reason = error.message;
    console.warn(`Docker tests are skipped: ${reason}`);
  }
  return { reason, title: (name) => (reason === undefined ? name : `${name} (skipped: ${reason})`) };
}
