import type { SessionCredentials } from "../../../clusters/cluster.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { type EventDraft, fieldsOf } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { oldSessionTimeouts } from "../../workloads/programs/membership-task.ts";

const pingMs = 200;

/**
 * The sessions that a client has left behind, because its copy died or gave them up. Their ephemeral znodes
 * stay for a while, and may stand in for those that the copy has failed to create.
 */
export class OldSessions {
  readonly #context: RunContext;
  /** The latest session, unless it is known to have ended. */
  #current: string | undefined;
  #endedByNs = 0;

  constructor(context: RunContext, current: string | undefined) {
    this.#context = context;
    this.#current = current;
  }

  get haveEnded(): boolean {
    return this.#context.now() >= this.#endedByNs;
  }

  observe({ type, f, value, session }: EventDraft): void {
    const hasEnded = f === "session-expired" || (f === "closeSession" && type === "ok");
    if (hasEnded && session === this.#current) this.#current = undefined;
    if (f !== "connect" || fieldsOf(value)["resumed"] === true) return;
    if (this.#current !== undefined) this.#noteAlive();
    this.#current = session;
  }

  /** Keeps the session of a dead copy alive until `until` settles, if a server accepts it. */
  async keep(resume: SessionCredentials, until: Promise<unknown>): Promise<void> {
    const { cluster } = this.#context;
    let isOver = false;
    const end = (): boolean => (isOver = true);
    until.then(end, end);
    for (const server of cluster.servers) {
      const result = await cluster.connect({ server, resume, sessionTimeoutMs: resume.timeoutMs });
      if (!result.connected) continue;
      const { client } = result;
      while (client.connected && !isOver) {
        await this.#context.sleep(pingMs);
        await client.request({ op: "exists", path: "/" });
      }
      client.disconnect();
      this.#noteAlive();
      if (isOver) return;
    }
  }

  #noteAlive(): void {
    const { sessionTimeoutMs } = this.#context.options;
    this.#endedByNs = this.#context.now() + oldSessionTimeouts * sessionTimeoutMs * nsPerMs;
  }
}
