import { setTimeout as sleep } from "node:timers/promises";
import { inParallel } from "../all.ts";
import { logOf } from "../engine/container-log.ts";
import { type MemberPlan, traceOptions } from "../engine/containers.ts";
import { toolText } from "../data-files.ts";
import { type Engine, engineFailure, isMissing } from "../engine/engine.ts";
import { removeContainer } from "../engine/removal.ts";

/** How long a trace may take to begin. */
const beginMsMax = 60_000;
const pollMs = 20;

/**
 * The containers that trace threads of one server, by name. Each runs trace-thread.sh in the server's
 * process-id namespace, and ends with the server. The script prints "waiting" while its thread does not
 * exist, and "traced" once strace has it.
 */
export class Tracers {
  readonly #engine: Engine;
  readonly #plan: MemberPlan;
  readonly #active = new Set<string>();
  /** The traces that had found their thread when they ended. A kill ends them before their fault does. */
  readonly #endedWithThread = new Set<string>();

  constructor(engine: Engine, plan: MemberPlan) {
    this.#engine = engine;
    this.#plan = plan;
  }

  get size(): number {
    return this.#active.size;
  }

  /** Counts a trace as active before its start, so that nothing else attaches to the server meanwhile. */
  reserve(name: string): void {
    this.#active.add(name);
    this.#endedWithThread.delete(name);
  }

  /** Runs the script with these arguments. Resolves when the thread is traced, or when there is none yet. */
  async start(name: string, words: readonly string[]): Promise<void> {
    try {
      const options = traceOptions(this.#plan, name, toolText("trace-thread.sh"), words);
      const container = await this.#engine.createContainer(options);
      await container.start();
      const deadline = performance.now() + beginMsMax;
      while (!/^(traced|waiting)$/m.test(await logOf(container))) {
        if (performance.now() >= deadline || !(await container.inspect()).State.Running) return;
        await sleep(pollMs);
      }
    } catch (error) {
      throw engineFailure(`trace ${this.#plan.name}`, error);
    }
  }

  async hasFoundThread(name: string): Promise<boolean> {
    if (!this.#active.has(name)) return this.#endedWithThread.has(name);
    try {
      return /^traced$/m.test(await logOf(this.#engine.getContainer(name)));
    } catch (error) {
      throw engineFailure(`look at what traces ${this.#plan.name}`, error);
    }
  }

  async isAnyRunning(): Promise<boolean> {
    try {
      const states = [...this.#active].map((name) => this.#engine.getContainer(name).inspect());
      return (await Promise.all(states)).some(({ State }) => State.Running);
    } catch (error) {
      if (isMissing(error)) return false;
      throw engineFailure(`look at what traces ${this.#plan.name}`, error);
    }
  }

  async end(name: string): Promise<void> {
    // The script ends its own child processes. If it were killed, the server would inherit them, and it
    // does not reap.
    const container = this.#engine.getContainer(name);
    await container.stop({ t: 2 }).catch(() => undefined);
    if (await this.hasFoundThread(name).catch(() => false)) this.#endedWithThread.add(name);
    await removeContainer(this.#engine, name);
    this.#active.delete(name);
  }

  async endAll(): Promise<void> {
    await inParallel([...this.#active], (name) => this.end(name));
  }

  /** Removes the containers at once, when the server is removed too. */
  async remove(): Promise<void> {
    for (const name of this.#active) await removeContainer(this.#engine, name);
  }
}
