import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { omitUndefined } from "../../checkers/omit-undefined.ts";
import { nsPerMs } from "../../checkers/time-units.ts";
import type { Event } from "../../model/index.ts";
import { HistoryRecorder, type Recorded, runFiles } from "../../results/index.ts";
import { RunContext } from "../clients/run-context.ts";
import { makeWorker } from "../clients/worker.ts";
import type { ProgramStep } from "../faults/program-steps.ts";
import { Stage } from "../scenarios/stage.ts";
import type { FaultPlace, FaultTrial } from "../scenarios/trials.ts";
import { ProgramClient } from "../programs/client.ts";
import { runCheck } from "../workloads/checks.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { Session } from "../clients/session.ts";
import { root } from "../workloads/workload.ts";
import type { PreparedRun } from "./prepare.ts";
import { recoveryMs } from "./recovery.ts";

/** What a trial has shown. */
export interface TrialOutcome {
  /** `missed`: nothing went wrong, but the packet at which a fault should strike never came. */
  readonly outcome: "passed" | "missed" | "stuck" | "violated";
  /** The packets after its last fault. Later trials add one more fault at each of them. */
  readonly places: readonly FaultPlace[];
}

/** How many trials a lane remembers, because they may have prepared a failure. */
const recentMax = 3;

/** The events about programs and sessions, which outlive a trial. */
const lastingFunctions: ReadonlySet<string> = new Set([
  "program",
  "connect",
  "session",
  "session-ended",
  "session-expired",
]);

/** A recorder that also keeps the current trial's history in memory, so that it can be checked by itself. */
class TrialRecorder extends HistoryRecorder {
  events: Event[] = [];

  override append(recorded: Recorded): Event {
    this.events.push({ ...recorded, index: this.events.length });
    return super.append(recorded);
  }

  /** Forgets the earlier trials, except for their sessions and the requests that are still open. */
  beginTrial(): void {
    const last = new Map(this.events.map((event) => [event.process, event]));
    const isOpen = (event: Event): boolean => event.type === "invoke" && last.get(event.process) === event;
    this.events = this.events
      .filter((event) => lastingFunctions.has(event.f) || isOpen(event))
      .map((event, index) => ({ ...event, index }));
  }
}

/**
 * Copies of a program that play one trial after the other, below a znode of their own. A trial is a short
 * scenario with faults at chosen packets. Several lanes share an ensemble.
 */
export class Lane {
  /** The folder with the lane's history, and with what its copies wrote. */
  readonly folder: string;
  /** The steps of its last trials, the current one included. */
  recentSteps: readonly (readonly ProgramStep[])[] = [];
  readonly #run: PreparedRun;
  readonly #path: string;
  readonly #recorder: TrialRecorder;
  readonly #context: RunContext;
  readonly #clients: ProgramClient[] = [];
  /** Set by `start`, which must be called first. */
  #stage!: Stage;

  constructor(run: PreparedRun, parent: string, number: number) {
    const { seed, clients: workers, rate, sessionTimeout } = run.spec;
    this.#run = run;
    this.#path = `${root}/programs-${number}`;
    this.folder = join(parent, String(number));
    mkdirSync(this.folder);
    const writesAtOnce = false;
    const recorder = new TrialRecorder(join(this.folder, runFiles.history), writesAtOnce);
    this.#recorder = recorder;
    const times = { sessionTimeoutMs: sessionTimeout, requestTimeoutMs: sessionTimeout };
    this.#context = new RunContext({ cluster: run.cluster, recorder, seed, workers, rate, ...times });
  }

  /** Throws OperationError if the program does not start. */
  async start(): Promise<void> {
    await this.#createZnode();

    const { spec, cluster, workload } = this.#run;
    const context = this.#context;
    // `prepareRun` allows a systematic search only for a program, and a workload that has `turns`.
    const options = {
      command: spec.program!,
      ...omitUndefined({ image: spec.programImage }),
      path: this.#path,
      endpoints: cluster.endpoints!(),
      keepMs: Number(spec.options["keepMs"] ?? 0),
    };
    for (let i = 0; i < spec.clients; i++)
      this.#clients.push(await ProgramClient.open(makeWorker(context, i), options));
    this.#stage = new Stage(this.#clients, workload.programs!.task.turns!, context);
    await Promise.all(this.#clients.map((client) => client.start()));
  }

  async #createZnode(): Promise<void> {
    const { spec, cluster } = this.#run;
    const context = this.#context;
    const session = new Session(context, {
      process: spec.clients,
      random: context.random("setup"),
      untilNs: cluster.clock.now() + recoveryMs * nsPerMs,
    });
    for (const path of [root, this.#path]) await createIfAbsent(session, path, "");
    await session.close();
  }

  /** Takes the trial's steps, and checks the history that they produce. */
  async play({ steps, faults }: FaultTrial): Promise<TrialOutcome> {
    this.#recorder.beginTrial();
    this.recentSteps = [...this.recentSteps, steps].slice(-recentMax);

    const places: FaultPlace[] = [];
    const pendingFaults = new Set(faults);
    for (const [at, step] of steps.entries()) {
      // A packet is identified by counting within its step: for example, the second create of a client.
      const counts = new Map<string, number>();
      this.#stage.onPacket = (client, packet) => {
        const nth = (counts.get(client + packet) ?? 0) + 1;
        counts.set(client + packet, nth);
        if (pendingFaults.size === 0) places.push({ at, client, packet, nth });
      };
      await this.#stage.performStep(step, () => pendingFaults.delete(step));
    }

    const failure = await this.#findFailure();
    if (failure !== undefined) return { outcome: failure, places };
    return { outcome: pendingFaults.size === 0 ? "passed" : "missed", places };
  }

  /** Gives the copies more time, and returns true if the last trial has then ended well. */
  async awaitRecovery(patienceMs: number): Promise<boolean> {
    await this.#stage.drain(patienceMs);
    return (await this.#findFailure()) === undefined;
  }

  /** Checks the current trial's history. "stuck" means that it holds, but a copy has not finished. */
  async #findFailure(): Promise<"violated" | "stuck" | undefined> {
    const verdicts = await runCheck(this.#run.workload.programs!.check, [...this.#recorder.events]);
    if (verdicts.some(({ verdict }) => verdict !== "holds")) return "violated";
    return this.#stage.isEmpty ? undefined : "stuck";
  }

  /** Makes the other methods return soon. Their results then mean nothing. */
  stop(): void {
    this.#context.stop();
  }

  async close(): Promise<void> {
    this.stop();
    this.#context.close();
    await Promise.all(this.#clients.map((client) => client.restart().then(() => client.close())));
  }
}
