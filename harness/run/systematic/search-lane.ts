import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Verdict, checkExits } from "../../../checkers/index.ts";
import { omitUndefined, sumBy } from "../../../checkers/support/collections.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { type Event, OperationError, fieldsOf } from "../../../model/index.ts";
import { HistoryRecorder, type Recorded, type SearchRecord, runFiles } from "../../../results/index.ts";
import { RunContext } from "../../clients/run-context.ts";
import { makeWorker } from "../../clients/worker.ts";
import type { ProgramStep } from "../../schedules/program-steps.ts";
import type { Director } from "./director.ts";
import { type Plan, plans } from "./plans.ts";
import type { FaultPlace, FaultTrial } from "./trials.ts";
import { ProgramClient } from "../../workloads/programs/client.ts";
import { runCheck } from "../../workloads/checks.ts";
import { createIfAbsent } from "../../clients/create-if-absent.ts";
import { Session } from "../../clients/session.ts";
import { root } from "../../workloads/workload.ts";
import type { PreparedRun } from "../prepare.ts";
import { recoveryMs } from "../recovery.ts";
import { wasDisturbed } from "./search-disturbance.ts";

/** The symptom of a trial whose history holds, but in which a copy has not finished. */
export const stuck = "stuck";

/** What a trial has shown. */
export interface TrialOutcome {
  /** What went wrong: the kinds of its findings, or `stuck`. Undefined if it has passed. */
  readonly symptom: string | undefined;
  /** See `wasDisturbed`. */
  readonly isDisturbed: boolean;
  /** True if the packet at which a fault should be injected never came. */
  readonly isMissed: boolean;
  /** The places after its last fault. Later trials add one more fault at each of them. */
  readonly places: readonly FaultPlace[];
}

/** What the copies have done in some trials. */
export type TrialSums = SearchRecord["sums"];

export const noSums: TrialSums = { claims: 0, tokens: 0, overlaps: 0, longestOverlapMs: 0, exits: 0 };

export function addSums(one: TrialSums, other: TrialSums): TrialSums {
  return {
    claims: one.claims + other.claims,
    tokens: one.tokens + other.tokens,
    overlaps: one.overlaps + other.overlaps,
    longestOverlapMs: Math.max(one.longestOverlapMs, other.longestOverlapMs),
    exits: one.exits + other.exits,
    ...(other.catchUps !== undefined && { catchUps: (one.catchUps ?? 0) + other.catchUps }),
  };
}

/** `prepareRun` allows a systematic search only for a workload that has a plan. */
export function planOf({ workload }: PreparedRun): Plan {
  return plans[workload.programs!.task.plan!];
}

/** How many trials a lane remembers, because they may have prepared a failure. */
const recentMax = 3;

/** The events about programs and sessions, which outlive a trial. */
const lastingFunctions: ReadonlySet<string> = new Set([
  "program",
  "fences",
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

  /** Forgets the earlier trials, except for their sessions, their open requests, and these other events. */
  beginTrial(lasting: readonly string[]): void {
    const last = new Map(this.events.map((event) => [event.process, event]));
    const isOpen = (event: Event): boolean => event.type === "invoke" && last.get(event.process) === event;
    this.events = this.events
      .filter((event) => lastingFunctions.has(event.f) || lasting.includes(event.f) || isOpen(event))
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
  /** Those of the current trial, after its check. */
  sums: TrialSums = noSums;
  readonly #run: PreparedRun;
  readonly #path: string;
  readonly #recorder: TrialRecorder;
  readonly #context: RunContext;
  readonly #clients: ProgramClient[] = [];
  /** Set by `start`, which must be called first. */
  #director!: Director;

  constructor(run: PreparedRun, parent: string, number: number) {
    const { seed, clients: workers, rate, sessionTimeout } = run.spec;
    this.#run = run;
    this.#path = `${root}/programs-${number}`;
    this.folder = join(parent, String(number));
    mkdirSync(this.folder);
    const writesAtOnce = false;
    const recorder = new TrialRecorder(join(this.folder, runFiles.history), writesAtOnce, {
      type: { as: run.spec.workload },
    });
    this.#recorder = recorder;
    const times = { sessionTimeoutMs: sessionTimeout, requestTimeoutMs: sessionTimeout };
    this.#context = new RunContext({ cluster: run.cluster, recorder, seed, workers, rate, ...times });
  }

  /** Throws OperationError if the program does not start. */
  async start(copies: number): Promise<void> {
    await this.#createZnode();

    const { spec, cluster } = this.#run;
    const context = this.#context;
    // `prepareRun` allows a systematic search only for a program.
    const options = {
      command: spec.program!,
      ...omitUndefined({ image: spec.programImage }),
      path: this.#path,
      endpoints: cluster.endpoints!(),
      keepMs: Number(spec.options["keepMs"] ?? 0),
    };
    for (let i = 0; i < copies; i++)
      this.#clients.push(await ProgramClient.open(makeWorker(context, i), options));
    this.#director = planOf(this.#run).direct(this.#clients, context);
    await Promise.all(this.#clients.map((client) => client.start()));
  }

  get startingCopies(): number {
    return this.#clients.filter(({ isRunning, isReady }) => isRunning && !isReady).length;
  }

  /** The memory that its copies hold, with their children. */
  async residentBytes(): Promise<number> {
    const sizes = await Promise.all(this.#clients.map(async ({ running }) => running?.residentBytes()));
    return sumBy(sizes, (bytes = 0) => bytes);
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
    this.#recorder.beginTrial(planOf(this.#run).lastingEvents);
    const fromIndex = this.#recorder.events.length;
    this.#director.beginTrial();
    this.recentSteps = [...this.recentSteps, steps].slice(-recentMax);

    const places: FaultPlace[] = [];
    const pendingFaults = new Set<ProgramStep>(faults);
    for (const [at, step] of steps.entries()) {
      const before = this.#clients.map((_, client) => ({
        at,
        client,
        situation: this.#director.situationOf(client),
      }));
      if (pendingFaults.size === 0) places.push(...before);
      // A packet is identified by counting within its step: for example, the second create of a client.
      const counts = new Map<string, number>();
      this.#director.onPacket = (client, packet) => {
        const nth = (counts.get(client + packet) ?? 0) + 1;
        counts.set(client + packet, nth);
        if (pendingFaults.size === 0) places.push({ ...before[client]!, packet, nth });
      };
      await this.#director.performStep(step, () => pendingFaults.delete(step));
    }

    this.#requireSessionTimeout();
    const sessionMs = this.#run.spec.sessionTimeout;
    const isDisturbed = wasDisturbed(this.#recorder.events, steps, { sessionMs, fromIndex });
    return { symptom: await this.#findSymptom(), isDisturbed, isMissed: pendingFaults.size > 0, places };
  }

  /** No fault would outlast a longer session, so the plan would pass without a test. */
  #requireSessionTimeout(): void {
    const { program, sessionTimeout } = this.#run.spec;
    const grantedMs = Math.max(...this.#clients.map(({ network }) => network.credentials?.timeoutMs ?? 0));
    if (grantedMs > sessionTimeout)
      throw new OperationError(
        "program",
        `'${program}' has a session timeout of ${grantedMs} ms, and not ${sessionTimeout} ms`,
        `let it ask for $ZABCHECK_SESSION_MS, or give --session-timeout ${grantedMs}ms`,
      );
  }

  /** Gives the copies more time, and returns true if the last trial has then ended well. */
  async awaitRecovery(patienceMs: number): Promise<boolean> {
    await this.#director.drain(patienceMs);
    return (await this.#findSymptom()) === undefined;
  }

  /** Checks the current trial's history. */
  async #findSymptom(): Promise<string | undefined> {
    const events = [...this.#recorder.events];
    const own = await runCheck(this.#run.workload.programs!.check, events);
    this.sums = sumsOf(events, own);
    const verdicts = [...own, checkExits(events)];
    const kinds = verdicts
      .filter(({ verdict }) => verdict === "violated")
      .flatMap(({ findings = [] }) => findings.map(({ kind }) => kind));
    if (kinds.length > 0) return [...new Set(kinds)].sort().join();
    if (!this.#director.isDone) return stuck;
    // A trial passes only if it has exercised its checks.
    return verdicts.find(({ verdict }) => verdict !== "holds")?.name;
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

/** In an election or at a lock, the first two verdicts are about the holders and their tokens. */
function sumsOf(events: readonly Event[], [holders, tokens]: readonly Verdict[]): TrialSums {
  const exits = events.filter(({ f }) => f === "exited").length;
  const catchUps = events.filter(({ type, f }) => f === "catch-up" && type === "ok").length;
  if (catchUps > 0) return { ...noSums, exits, catchUps };
  return {
    claims: holders?.coverage?.examined ?? 0,
    tokens: tokens?.coverage?.examined ?? 0,
    overlaps: holders?.tolerated?.["overlaps with a zombie"] ?? 0,
    longestOverlapMs: Number(fieldsOf(holders?.evidence)["longestOverlapMs"] ?? 0),
    exits,
  };
}
