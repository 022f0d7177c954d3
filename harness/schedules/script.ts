import { ServedCluster } from "../../clusters/index.ts";
import { OperationError, type Fault, type Link, type ServerName, assert } from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { ScriptedOperations } from "../clients/scripted-operations.ts";
import type { NodeSteps } from "./node-steps.ts";
import type { ProgramStep } from "./program-steps.ts";
import { Poller, stepError } from "./script-poller.ts";
import { ScriptServers, namesLetter } from "./script-servers.ts";
import { type ActiveFault, ScriptWaits } from "./script-waits.ts";
import type { SeenMessages } from "./seen-messages.ts";
import {
  faultOfStep,
  isFaultStep,
  type FaultStep,
  type MessageSelection,
  type ScheduleStep,
} from "./step.ts";

/** Ctrl-C is noticed after this time. */
const sleepMsMax = 2000;

/** The parts of a run that a script uses. */
export interface ScriptContext {
  readonly run: Pick<FaultContext, "cluster" | "stopping" | "stop" | "sleep" | "isInterrupted">;
  readonly seenMessages: SeenMessages;
  /** What steps ask clients to do; absent if there are no clients for that. */
  readonly scripted?: ScriptedOperations | undefined;
  /** Applies a fault for the step with this id, and records it. Returns false if it could not be applied. */
  apply(id: number, fault: Fault, leader?: ServerName): Promise<boolean>;
  /** Takes a step for copies of a program, and records it if it is a fault. */
  direct?(id: number, step: ProgramStep): Promise<void>;
  /** Absent unless the clients are the nodes of an application. */
  readonly nodes?: NodeSteps;
  /** Records a step that has hit connected clients, and the sessions that it is about to end. */
  onClientsHit?(id: number, endedSessions: readonly string[]): void;
  /** Records what the servers have on their disks. */
  readLogs?(letters: ReadonlyMap<string, ServerName>): Promise<void>;
  /** Undoes the fault of the step with this id. */
  undo(id: number): Promise<void>;
  /** True when no more steps should be taken, although the run continues. */
  isOver?(): boolean;
  /** Notes that a step without a fault was taken. */
  onStepTaken?(id: number): void;
}

/** The step at which a script could not continue. */
export interface ScriptStop {
  readonly stoppedAt: number;
  readonly reason: string;
}

/**
 * Takes the steps of a schedule, one after the other. A step applies a fault, ends faults, gives the clients
 * something to do, or waits. A fault stays active until a step ends it, even one of a later `run`.
 *
 * Steps can name servers by letters, which are fixed when `run` begins (`ScriptServers`). `ScriptWaits` takes
 * the steps that wait.
 */
export class Script {
  readonly #context: ScriptContext;
  readonly #poller: Poller;
  readonly #servers: ScriptServers;
  #activeFaults: ActiveFault[] = [];

  constructor(context: ScriptContext) {
    this.#context = context;
    this.#poller = new Poller(context);
    this.#servers = new ScriptServers(context.run.cluster, this.#poller);
  }

  /**
   * Takes steps in order, numbered from `firstId`. Returns where it stopped; undefined if it reached the end.
   */
  async run(steps: readonly ScheduleStep[], firstId: number = 0): Promise<ScriptStop | undefined> {
    let id = firstId;
    const parts = { poller: this.#poller, servers: this.#servers, activeFaults: () => this.#activeFaults };
    const waits = new ScriptWaits(this.#context, parts, steps);
    try {
      if (steps.some(namesLetter)) await this.#servers.assignLetters();
      const { scripted } = this.#context;
      if (scripted !== undefined)
        await this.#poller.poll("a session of every client", async () => scripted.areReady);
      for (const step of steps) {
        if (this.#context.isOver?.() === true) return { stoppedAt: id, reason: "its time was up" };
        waits.noteStep(step);
        await this.#takeStep(id, step, waits);
        if (!isFaultStep(step)) this.#context.onStepTaken?.(id);
        id++;
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      // The script will never reach its `end`, so stop the run now instead of letting it use up its time.
      if (steps.some((step) => step.do === "end")) this.#context.run.stop();
      return { stoppedAt: id, reason: error.message };
    } finally {
      waits.close();
    }
  }

  /** Undoes what the steps have done, the latest first. */
  async heal(): Promise<void> {
    await this.#undo(() => true);
    await this.#context.nodes?.heal();
  }

  /** The server that each letter stands for, once the script has begun. */
  get letters(): ReadonlyMap<string, ServerName> {
    return this.#servers.letters;
  }

  /** Throws OperationError for a step that could not be taken in time, or that names no server. */
  async #takeStep(id: number, step: ScheduleStep, waits: ScriptWaits): Promise<void> {
    const { run } = this.#context;
    switch (step.do) {
      case "fault":
        return this.#applyToServers(id, step);
      case "hold": {
        // The fault has links in place of `from` and `to`, and keeps the step's other fields.
        const { do: kind, from: _from, to: _to, ...which } = step;
        return this.#apply(id, { kind, links: await this.#servers.resolveLinks(step), ...which });
      }
      case "hold thread": {
        const servers = await this.#servers.resolve(step.server);
        return this.#apply(id, { kind: "hold-thread", servers, thread: step.thread });
      }
      case "break": {
        const servers = await this.#servers.resolve(step.server);
        return this.#apply(id, { kind: "breakpoint", servers, ...step.breakpoint }, servers);
      }
      case "program":
        return this.#context.direct?.(id, step);
      case "node":
        return this.#nodes.take(id, step);
      case "pass":
        return waits.pass(step);
      case "expire":
      case "disconnect":
      case "lose-reply":
        return this.#hitClients(id, step);
      case "write":
      case "overwrite":
      case "connect":
      case "send":
      case "open":
      case "close":
      case "read":
        this.#context.scripted?.give({ do: step.do, server: await this.#servers.resolveOne(step.server) });
        return;
      case "read logs":
        return this.#context.readLogs?.(this.letters);
      case "heal":
        return this.heal();
      case "sleep":
        return sleepUnlessInterrupted(run, step.ms);
      case "end":
        return run.stop();
      case "await break":
      case "await answer":
      case "await quiet":
      case "await message":
      case "await role":
        return waits.waitFor(step);
      case "undo":
      case "release":
      case "release thread":
      case "continue":
      case "release all":
        return this.#endFaults(step);
    }
  }

  get #nodes(): NodeSteps {
    if (this.#context.nodes === undefined) throw stepError("it needs a run with --node or --app");
    return this.#context.nodes;
  }

  /** Takes the steps that end faults. Each selects the active faults that it describes. */
  async #endFaults(step: ScheduleStep): Promise<void> {
    switch (step.do) {
      case "undo": {
        const named = await this.#servers.resolve(step.server);
        const ending = this.#activeFaults.filter(
          (active) => step.kinds.some((kind) => kind === active.fault.kind) && hitsAnyOf(active, named),
        );
        // A step names one server or all. "kill all" is a single fault, which can only be undone as a whole.
        if (ending.some(({ targets }) => targets.length > named.length))
          throw stepError(`a fault that hit all servers cannot be undone for ${step.server} alone`);
        return this.#undo((fault) => ending.includes(fault));
      }
      case "release": {
        const links = await this.#servers.resolveLinks(step);
        return this.#undo(({ fault }) => holdsExactly(fault, step, links));
      }
      case "release thread": {
        const named = await this.#servers.resolve(step.server);
        return this.#undo(({ fault }) => holdsThread(fault, step.thread, named));
      }
      case "continue": {
        const named = await this.#servers.resolve(step.server);
        return this.#undo((active) => stopsAtBreakpoint(active.fault) && hitsAnyOf(active, named));
      }
      case "release all":
        return this.#undo(({ fault }) => fault.kind === "hold" || fault.kind === "hold-thread");
    }
  }

  async #applyToServers(id: number, step: FaultStep): Promise<void> {
    const targets = await this.#servers.resolve(step.server);
    return this.#apply(id, faultOfStep(step, targets, this.#context.run.cluster), targets);
  }

  /** `targets` matters only for faults that `undo`, `continue` or `wait for break` look up by server. */
  async #apply(id: number, fault: Fault, targets: readonly ServerName[] = []): Promise<void> {
    if (await this.#context.apply(id, fault, this.#servers.letters.get("L")))
      this.#activeFaults.push({ id, fault, targets });
  }

  async #undo(matches: (each: ActiveFault) => boolean): Promise<void> {
    const ending = this.#activeFaults.filter(matches);
    this.#activeFaults = this.#activeFaults.filter((fault) => !ending.includes(fault));
    for (const { id } of ending.toReversed()) await this.#context.undo(id);
  }

  /** These steps act at once on the connected programs, and leave no fault to undo. */
  #hitClients(id: number, { do: what, session: wanted }: Extract<ScheduleStep, { session: string }>): void {
    const { cluster } = this.#context.run;
    assert(cluster instanceof ServedCluster, "an ensemble that serves programs");
    const targets = cluster.clients().filter(({ session }) => wanted === "all" || session === wanted);
    const whose = wanted === "all" ? "" : ` with session ${wanted}`;
    if (targets.length === 0) throw stepError(`no client${whose} is connected`);

    const sessions = targets.map(({ session }) => session).filter((session) => session !== "");
    this.#context.onClientsHit?.(id, what === "expire" ? sessions : []);
    for (const client of targets) {
      if (what === "disconnect") client.disconnect();
      else if (what === "lose-reply") client.loseNextReply();
      else if (client.session !== "") cluster.expireSession(client.session);
    }
  }
}

function hitsAnyOf({ targets }: ActiveFault, servers: readonly ServerName[]): boolean {
  return targets.some((target) => servers.includes(target));
}

/** True if the fault holds the selected messages on these links, and no others. */
function holdsExactly(fault: Fault, { types, zxid }: MessageSelection, links: readonly Link[]): boolean {
  if (fault.kind !== "hold") return false;
  const hasSameMessages = fault.zxid === zxid && fault.types.join() === types.join();
  return hasSameMessages && JSON.stringify(fault.links) === JSON.stringify(links);
}

/** True if the fault holds this thread, and on no other servers than these. */
function holdsThread(fault: Fault, thread: string, servers: readonly ServerName[]): boolean {
  if (fault.kind !== "hold-thread") return false;
  return fault.thread === thread && fault.servers.every((server) => servers.includes(server));
}

/** False for a breakpoint that makes the thread fail instead of wait. */
function stopsAtBreakpoint(fault: Fault): boolean {
  return fault.kind === "breakpoint" && fault.fails === undefined;
}

async function sleepUnlessInterrupted(run: ScriptContext["run"], ms: number): Promise<void> {
  let leftMs = ms;
  for (; leftMs > sleepMsMax && run.isInterrupted !== true; leftMs -= sleepMsMax) await run.sleep(sleepMsMax);
  if (run.isInterrupted !== true) await run.sleep(leftMs);
}
