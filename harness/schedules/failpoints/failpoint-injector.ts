import {
  type AppliedFault,
  type FailpointHit,
  type Failpoints,
  type ServerRole,
  breakpointAt,
} from "../../../clusters/index.ts";
import type { FaultOf } from "../../../model/fault.ts";
import { type Fault, type ServerName, placeOf } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import type { LongFaults } from "../long-faults/long-faults.ts";
import { victimsOf } from "../long-faults/minority.ts";
import type { Timetable } from "../long-faults/timetable.ts";
import type { TimedFault } from "../schedule.ts";
import { faultOfStep } from "../step.ts";
import {
  type InjectionAction,
  type InjectionPoint,
  type Injection,
  breaksDisk,
  isApplicable,
} from "./injection.ts";

/* A *failpoint* is a call in the server's code at which a thread stops and waits for us. */

/** A thread that waits at a point. */
export type Arrival = FailpointHit & { readonly point: InjectionPoint };

/** Undoes an injection's fault, and records that. */
type Undo = () => Promise<void>;

/** Writes the faults of injections to the history. */
export interface InjectionRecorder {
  /** Has the cluster apply a fault, and records it. Undefined if it could not be applied. */
  apply(id: number, injection: Injection, fault: Fault): Promise<Undo | undefined>;
  /** Only records a fault, which the injector applies itself through the waiting thread. */
  recordApplied(id: number, injection: Injection, applied: AppliedFault): Promise<Undo>;
}

function stopAt({ server, site }: Arrival): FaultOf<"breakpoint"> {
  return { kind: "breakpoint", servers: [server], ...breakpointAt(site) };
}

const pollMs = 100;
const rolesEveryMs = 300;

/**
 * Waits for threads at failpoints, and injects a fault while the thread stands there. The
 * search and the replay of a schedule both use it.
 *
 * While `watch` runs, each arriving thread is offered to the pending calls of `next`, the oldest first. If
 * none takes it, it continues at once. Otherwise it stays stopped until `inject` releases it.
 */
export class FailpointInjector {
  /** Sees each arrival before anybody can take it. */
  onArrival: ((arrival: Arrival) => void) | undefined;
  readonly #context: FaultContext;
  readonly #failpoints: Failpoints;
  readonly #recorder: InjectionRecorder;
  readonly #timetable: Timetable;
  readonly #longFaults: LongFaults;
  /** One function for each pending call of `next`. It returns true if it has taken the arrival. */
  readonly #takers = new Set<(arrival: Arrival) => boolean>();
  /** A server that is cut off or dying still runs for a moment. A reset of its links would be wasted. */
  readonly #disrupted = new Set<ServerName>();
  #roles: ReadonlyMap<ServerName, ServerRole> = new Map();
  /** ZAB does not tolerate that half of the disks fail, so only one of a run does. */
  #failedDisk: ServerName | undefined;

  constructor(
    context: FaultContext,
    failpoints: Failpoints,
    recorder: InjectionRecorder,
    timetable: Timetable,
    longFaults: LongFaults,
  ) {
    this.#context = context;
    this.#failpoints = failpoints;
    this.#recorder = recorder;
    this.#timetable = timetable;
    this.#longFaults = longFaults;
  }

  /** True if every server served a moment ago. */
  get isHealthy(): boolean {
    return this.#roles.size > 0 && ![...this.#roles.values()].includes("none");
  }

  /** Receives threads, and keeps track of the servers' roles, until the run ends. */
  async watch(): Promise<void> {
    const context = this.#context;
    // A server reports each call stack only once in a period. Until the roles are known we cannot use a
    // report, so `recall` asks the server to make it again.
    this.#failpoints.listen((hit) => {
      hit.recall();
      hit.release();
    });
    try {
      this.#roles = await context.cluster.roles();
      this.#failpoints.listen((hit) => this.#receive(hit));
      while (!context.stopping) {
        await context.sleep(rolesEveryMs);
        this.#roles = await context.cluster.roles();
      }
    } finally {
      this.#failpoints.listen(undefined);
    }
  }

  #receive(hit: FailpointHit): void {
    const role = this.#roles.get(hit.server) ?? "none";
    const arrival = { ...hit, point: { at: placeOf(breakpointAt(hit.site)), stack: hit.stack, role } };
    this.onArrival?.(arrival);
    for (const take of this.#takers) {
      const isTaken = take(arrival);
      if (isTaken) return;
    }
    hit.release();
  }

  /**
   * The next thread that is wanted, and for which this action is possible; undefined if `isOver` becomes true
   * or the run ends first. The caller must pass the result to `inject`, or else the thread is never released.
   */
  async next(
    action: InjectionAction,
    isWanted: (arrival: Arrival) => boolean,
    isOver: () => boolean,
  ): Promise<Arrival | undefined> {
    let takenArrival: Arrival | undefined;
    const { promise: arrived, resolve: wake } = Promise.withResolvers<void>();
    const take = (arrival: Arrival): boolean => {
      // More threads can arrive before the loop below removes this taker. It must accept only the first.
      if (takenArrival !== undefined || !this.#mayInject(action, arrival) || !isWanted(arrival)) return false;
      takenArrival = arrival;
      wake();
      return true;
    };
    const isWaiting = (): boolean => takenArrival === undefined && !this.#context.stopping && !isOver();
    this.#takers.add(take);
    while (isWaiting()) await Promise.race([arrived, this.#context.sleep(pollMs)]);
    this.#takers.delete(take);
    return takenArrival;
  }

  /** True if the others must serve while this thread waits, and no other fault would excuse them. */
  mayLast(arrival: Arrival): boolean {
    const { servers, voters, spares } = this.#context.cluster;
    const others = [...this.#roles].filter(([server]) => server !== arrival.server);
    const leader = others.find(([, role]) => role === "leader")?.[0];
    const areWell = others.every(([server, role]) => role !== "none" && !this.#disrupted.has(server));
    if (!areWell || !this.#longFaults.arePossible || this.#timetable.isHeld) return false;
    return victimsOf(stopAt(arrival), { servers, voters, spares, leader }) !== undefined;
  }

  #mayInject(action: InjectionAction, { site, server }: Arrival): boolean {
    if (this.#timetable.isHeld) return false;
    const hasOtherFailedDisk = this.#failedDisk !== undefined && this.#failedDisk !== server;
    if (breaksDisk(action) && hasOtherFailedDisk) return false;
    return isApplicable(action, site) && !(action === "reset" && this.#disrupted.has(server));
  }

  /** Applies the fault while the thread waits, and undoes it when its time is over. */
  async inject(
    id: number,
    arrival: Arrival,
    injection: Injection,
    { holdMs, until, needed }: Pick<TimedFault, "holdMs" | "until" | "needed">,
  ): Promise<void> {
    const isLong = until !== undefined && injection.action === "delay" && this.mayLast(arrival);
    const perform = async (): Promise<void> => {
      const undo = await this.#begin(id, arrival, injection);
      if (undo === undefined) return;
      if (!isLong) return this.sleep(holdMs).then(undo);
      await this.#longFaults.awaitOthers([arrival.server], holdMs);
      await this.#longFaults.bringBack(stopAt(arrival), [arrival.server], needed, undo);
    };
    try {
      await (isLong ? this.#timetable.holdFor(holdMs, perform) : perform());
    } finally {
      // The thread must never stay stopped, even after an error. Releasing it twice does no harm.
      arrival.release();
    }
  }

  /** Waits this long, or until the run ends. */
  async sleep(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && !this.#context.stopping; leftMs -= pollMs)
      await this.#context.sleep(Math.min(leftMs, pollMs));
  }

  /** Applies an injection's fault, and returns its undo. A delay only keeps the thread waiting until then. */
  async #begin(id: number, arrival: Arrival, injection: Injection): Promise<Undo | undefined> {
    const { action } = injection;
    const { server } = arrival;
    const stop = stopAt(arrival);
    if (action === "delay")
      return this.#recorder.recordApplied(id, injection, {
        fault: stop,
        undo: async () => arrival.release(),
      });
    if (action === "io-error" || action === "short-write") {
      const fails = action === "io-error" ? "at once" : "after a short write";
      this.#failedDisk = server;
      const undo = await this.#recorder.recordApplied(id, injection, {
        fault: { ...stop, fails },
        undo: () => this.#failpoints.revive(server),
      });
      // The thread throws the error when it continues.
      arrival.release(fails);
      return undo;
    }
    return this.#disrupt(id, arrival, injection, action);
  }

  /** Cuts off or kills the server. If the injection `stalls`, the thread waits until the fault is undone. */
  async #disrupt(
    id: number,
    arrival: Arrival,
    injection: Injection,
    action: "reset" | "kill" | "power-cut",
  ): Promise<Undo | undefined> {
    const { server } = arrival;
    const fault = faultOfStep({ do: "fault", kind: action, server }, [server], this.#context.cluster);
    this.#disrupted.add(server);
    const undo = await this.#recorder.apply(id, injection, fault);
    if (!injection.stalls) arrival.release();
    return async () => {
      this.#disrupted.delete(server);
      await undo?.();
    };
  }

  /**
   * Repairs the servers that refuse to start for a known reason. That may empty a disk, so nothing else may
   * be injected meanwhile.
   */
  repair(): Promise<void> {
    return this.#failpoints.repair();
  }
}
