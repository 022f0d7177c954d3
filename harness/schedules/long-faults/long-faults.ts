import { recoveryBoundMs } from "../../../checkers/index.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { timeoutsOf } from "../../../clusters/index.ts";
import { type Fault, type ServerName, type StepFault, traitsOf } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import { type FaultInjector, refusedMsMax, sliceMs } from "../fault-injector.ts";
import { type EnsembleView, type FaultFamily, viewOf } from "../faults/fault-family.ts";
import type { TimedFault } from "../schedule.ts";
import { faultOfStep } from "../step.ts";
import { without } from "./minority.ts";
import { awayForLeadership, awayForQuorum } from "./victim.ts";

type Undo = () => Promise<void>;

export interface LongFaultEnvironment {
  readonly context: FaultContext;
  readonly injector: FaultInjector;
  /** Returns an id that no other fault of the run has. */
  readonly nextPartId: () => number;
  /** When a server last answered a write, in the history's time. Absent unless clients write through each. */
  readonly lastWriteNs?: ((server: ServerName) => number) | undefined;
}

/** For servers whose settings are not ours. */
const usualTimes = { detectionMs: 2000, boundMs: 15_000 };
/** Servers check their timeouts only twice in a tick, and a busy machine makes them late. */
const detectionFactor = 1.5;
/** A busy machine may add half to the bound of an outage. Only a longer outage is a violation. */
const boundFactor = 2;
/** On a busy machine, with patches and coverage. */
const startMsMax = 60_000;
/** A server notices a reset at its next ping. */
const resetMs = 500;

/** The waits of a run's long faults, and the further faults that make their victims needed (README.md). */
export class LongFaults {
  readonly #environment: LongFaultEnvironment;
  readonly #leastMs: number;
  readonly #mostMs: number;
  #hasStalled = false;

  constructor(environment: LongFaultEnvironment) {
    this.#environment = environment;
    const { build } = environment.context.cluster;
    const timeouts = build && timeoutsOf(build);
    this.#leastMs = detectionFactor * (timeouts?.syncLimitMs ?? usualTimes.detectionMs);
    this.#mostMs = boundFactor * (timeouts ? recoveryBoundMs(timeouts, true) : usualTimes.boundMs);
  }

  /** False once a wait has been in vain. */
  get arePossible(): boolean {
    return !this.#hasStalled;
  }

  /** Waits until every server serves. */
  awaitHealth(): Promise<void> {
    return this.#awaitService([], 0);
  }

  /** Waits until the others serve, after they have had time to notice that the victims are gone. */
  awaitOthers(victims: readonly ServerName[], leastMs: number = 0): Promise<void> {
    return this.#awaitService(victims, Math.max(leastMs, this.#leastMs));
  }

  async #awaitService(victims: readonly ServerName[], leastMs: number): Promise<void> {
    const { context, lastWriteNs = () => Infinity } = this.#environment;
    const others = without(context.cluster.servers, victims);
    const sinceNs = context.now() + leastMs * nsPerMs;
    const doServe = async (): Promise<boolean> => {
      if (context.now() < sinceNs) return false;
      // A server that is stalled still reports its role.
      if (!others.every((server) => lastWriteNs(server) >= sinceNs)) return false;
      const roles = await context.cluster.roles();
      const ofOthers = others.map((server) => roles.get(server) ?? "none");
      return (
        !ofOthers.includes("none") && ofOthers.some((role) => role !== "follower" && role !== "observer")
      );
    };
    const isDone =
      (await this.#awaitListening(others)) && (await this.#poll(doServe, leastMs + this.#mostMs));
    if (!isDone) this.#hasStalled = true;
  }

  /** The bound of an outage does not count the start of a JVM. */
  async #awaitListening(servers: readonly ServerName[]): Promise<boolean> {
    const { cluster } = this.#environment.context;
    if (!cluster.has("status")) return true;
    const doListen = async (): Promise<boolean> =>
      !(await Promise.all(servers.map((server) => cluster.status(server)))).includes(undefined);
    return this.#poll(doListen, startMsMax);
  }

  async #poll(isDone: () => Promise<boolean>, limitMs: number): Promise<boolean> {
    const { context } = this.#environment;
    const untilNs = context.now() + limitMs * nsPerMs;
    for (; !context.stopping && context.now() < untilNs; await context.sleep(sliceMs))
      if (await isDone()) return true;
    return false;
  }

  /** Makes the servers of a breakpoint join again, until one has reached it. */
  async provoke(fault: Fault, { isMetOnJoining }: FaultFamily): Promise<void> {
    const { context } = this.#environment;
    const { cluster } = context;
    if (isMetOnJoining !== true || fault.kind !== "breakpoint" || !cluster.has("breakpoints")) return;
    const undo = await this.#apply("reset", fault.servers);
    await context.sleep(resetMs);
    await undo();
    const isReached = async (): Promise<boolean> =>
      (await Promise.all(fault.servers.map((server) => cluster.hasReached(server, fault)))).includes(true);
    await this.#poll(isReached, refusedMsMax);
  }

  /** Calls `undo` once, in such a way that the victims of that fault are needed afterwards. */
  async bringBack(
    fault: Fault,
    victims: readonly ServerName[],
    needed: TimedFault["needed"],
    undo: Undo,
  ): Promise<void> {
    // ZAB does not promise anything to a quorum that needs a server which has lost records.
    const { disk } = traitsOf(fault.kind);
    if (needed === undefined || disk !== "intact" || !this.#mayContinue) return undo();
    const view = (): Promise<EnsembleView> => viewOf(this.#environment.context.cluster);
    if (needed === "in-quorum") {
      const away = awayForQuorum(victims, await view());
      // A cut-off server does not even refuse a connection, so a thread that connects to it hangs.
      return this.#takeAway(await this.#silencer(), [away], undo);
    }
    await undo();
    await this.awaitHealth();
    // A pause leaves TCP no backoff, so the first group is back at once.
    await this.#takeAway("pause", awayForLeadership(victims, await view()), async () => {});
  }

  get #mayContinue(): boolean {
    return this.arePossible && !this.#environment.context.stopping;
  }

  async #silencer(): Promise<StepFault> {
    return (await this.#environment.context.cluster.supports("partition")).supported ? "partition" : "pause";
  }

  /** Each group is away until the others serve. Those who were away before return only once it is gone. */
  async #takeAway(
    kind: StepFault,
    groups: readonly (readonly ServerName[])[],
    undoFirst: Undo,
  ): Promise<void> {
    let undoPrevious = undoFirst;
    for (const group of groups) {
      if (group.length === 0 || !this.#mayContinue) break;
      const undo = await this.#apply(kind, group);
      await undoPrevious();
      undoPrevious = undo;
      await this.awaitOthers(group);
    }
    await undoPrevious();
  }

  /** The history has it as a part of the long fault, like the parts of a targeted one. */
  async #apply(kind: StepFault, servers: readonly ServerName[]): Promise<Undo> {
    const { context, injector, nextPartId } = this.#environment;
    const names = servers.join(",");
    const fault = faultOfStep({ do: "fault", kind, server: names }, servers, context.cluster);
    const entry = { id: nextPartId(), family: kind, plan: { step: `${kind} ${names}` } };
    const handle = await injector.apply(entry, { fault });
    return async () => handle && injector.undo(entry, handle);
  }
}
