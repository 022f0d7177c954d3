import { nsPerMs } from "../../checkers/time-units.ts";
import { type ServerRole, ServedCluster } from "../../clusters/index.ts";
import {
  OperationError,
  type MessageEvent,
  type Fault,
  type Link,
  type ServerName,
  assert,
  placeOf,
} from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { ScriptedOperations } from "../clients/scripted-operations.ts";
import { isSentOn, linksBetween } from "./links.ts";
import type { MessageLog, SeenMessages } from "./seen-messages.ts";
import {
  faultOfStep,
  isSelected,
  isFaultStep,
  type AwaitedRole,
  type MessageSelection,
  type ScheduleStep,
} from "./step.ts";
import type { ProgramStep } from "./program-steps.ts";

/** How long a step waits for the servers. Throttled ones can take half a minute to start. */
const stepTimeoutMs = 60_000;
/** How often a script polls the messages that it has seen, and the roles that it has to ask for. */
const pollMs = { messages: 1, roles: 20 };

/**
 * Interposers batch the messages that nobody is waiting for, so a write may be in flight that has not been
 * reported yet.
 */
const quietMs = 100;

/** After these steps, `wait for` accepts only a message that is still held, or that comes later. */
const resetsMessageLog: ReadonlySet<ScheduleStep["do"]> = new Set([
  "fault",
  "undo",
  "hold",
  "hold thread",
  "break",
  "write",
  "overwrite",
  "connect",
  "send",
  "read",
]);

/** Resolves to false or undefined until the awaited thing has happened. */
type Probe<T> = () => Promise<T | false | undefined>;

/** The parts of a run that a script uses. */
export interface ScriptContext {
  readonly run: Pick<FaultContext, "cluster" | "stopping" | "stop" | "sleep">;
  readonly seenMessages: SeenMessages;
  /** What steps ask clients to do; absent if there are no clients for that. */
  readonly scripted?: ScriptedOperations | undefined;
  /** Applies a fault for the step with this id, and records it. Returns false if it could not be applied. */
  apply(id: number, fault: Fault, leader?: ServerName): Promise<boolean>;
  /** Takes a step for copies of a program, and records it if it is a fault. */
  direct?(id: number, step: ProgramStep): Promise<void>;
  /** Undoes the fault of the step with this id. */
  undo(id: number): Promise<void>;
  /** True when no more steps should be taken, although the run continues. */
  isOver?(): boolean;
  /** Notes that a step without a fault was taken. */
  onStepTaken?(id: number): void;
}

interface ActiveFault {
  readonly id: number;
  readonly fault: Fault;
  /** The servers that its step named. */
  readonly targets: readonly ServerName[];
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
 * Steps can name servers by letters, which are fixed when `run` begins: L stays the same server after an
 * election. The name "leader" is looked up again at each step.
 *
 * A message can pass before the step that waits for it begins. So the script logs all messages that any of
 * its steps awaits, and clears that log at the steps in `resetsMessageLog`.
 */
export class Script {
  readonly #context: ScriptContext;
  readonly #letters = new Map<string, ServerName>();
  /** The recent messages for which one of the steps may wait. */
  #messageLog: MessageLog = { events: [] };
  #activeFaults: ActiveFault[] = [];

  constructor(context: ScriptContext) {
    this.#context = context;
  }

  /**
   * Takes steps in order, numbered from `firstId`. Returns where it stopped; undefined if it reached the end.
   */
  async run(steps: readonly ScheduleStep[], firstId: number = 0): Promise<ScriptStop | undefined> {
    let id = firstId;
    const awaited = steps.filter((step) => step.do === "await message");
    this.#messageLog = this.#context.seenMessages.begin((event) =>
      awaited.some((step) => isSelected(step, event)),
    );
    try {
      if (steps.some(namesLetter)) await this.#nameServers();
      const { scripted } = this.#context;
      if (scripted !== undefined)
        await this.#poll("a session of every client", async () => scripted.areReady);
      for (const step of steps) {
        if (this.#context.isOver?.() === true) return { stoppedAt: id, reason: "its time was up" };
        await this.#takeStep(id, step);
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
      this.#context.seenMessages.end(this.#messageLog);
    }
  }

  /** Undoes what the steps have done, the latest first. */
  async heal(): Promise<void> {
    await this.#undo(() => true);
  }

  /** The server that each letter stands for, once the script has begun. */
  get letters(): ReadonlyMap<string, ServerName> {
    return this.#letters;
  }

  /** L is the leader, and A, B, ... are the others. */
  async #nameServers(): Promise<void> {
    const { cluster } = this.#context.run;
    const leader = await this.#poll("a leader", () => this.#leader());
    this.#letters.set("L", leader);
    const others = cluster.servers.filter((server) => server !== leader);
    for (const [i, server] of others.entries())
      this.#letters.set(String.fromCodePoint("A".codePointAt(0)! + i), server);
  }

  /** Throws OperationError for a step that could not be taken in time, or that names no server. */
  async #takeStep(id: number, step: ScheduleStep): Promise<void> {
    const { run } = this.#context;
    if (resetsMessageLog.has(step.do)) this.#messageLog.events = [];
    switch (step.do) {
      case "fault": {
        const targets = await this.#resolveServers(step.server);
        return this.#apply(id, faultOfStep(step, targets, run.cluster), targets);
      }
      case "hold": {
        const { do: kind, from: _from, to: _to, ...which } = step;
        return this.#apply(id, { kind, links: await this.#resolveLinks(step), ...which });
      }
      case "hold thread": {
        const servers = await this.#resolveServers(step.server);
        return this.#apply(id, { kind: "hold-thread", servers, thread: step.thread });
      }
      case "break": {
        const servers = await this.#resolveServers(step.server);
        return this.#apply(id, { kind: "breakpoint", servers, ...step.breakpoint }, servers);
      }
      case "program":
        return this.#context.direct?.(id, step);
      case "pass":
        return this.#pass(step);
      case "expire":
      case "disconnect":
      case "lose-reply":
        return this.#hitClients(step);
      case "write":
      case "overwrite":
      case "connect":
      case "send":
      case "read":
        this.#context.scripted?.give({ do: step.do, server: await this.#resolveServer(step.server) });
        return;
      case "heal":
        return this.heal();
      case "sleep":
        return run.sleep(step.ms);
      case "end":
        return run.stop();
      case "await break":
      case "await answer":
      case "await quiet":
      case "await message":
      case "await role":
        return this.#waitFor(step);
      default:
        return this.#endFaults(step);
    }
  }

  /** Takes the steps that end faults. Each selects the active faults that it describes. */
  async #endFaults(step: ScheduleStep): Promise<void> {
    switch (step.do) {
      case "undo": {
        const named = await this.#resolveServers(step.server);
        const ending = this.#activeFaults.filter(
          (active) => step.kinds.some((kind) => kind === active.fault.kind) && hitsAnyOf(active, named),
        );
        // A step names one server or all. "kill all" is a single fault, which can only be undone as a whole.
        if (ending.some(({ targets }) => targets.length > named.length))
          throw stepError(`a fault that hit all servers cannot be undone for ${step.server} alone`);
        return this.#undo((fault) => ending.includes(fault));
      }
      case "release": {
        const links = await this.#resolveLinks(step);
        return this.#undo(({ fault }) => holdsExactly(fault, step, links));
      }
      case "release thread": {
        const named = await this.#resolveServers(step.server);
        return this.#undo(({ fault }) => holdsThread(fault, step.thread, named));
      }
      case "continue": {
        const named = await this.#resolveServers(step.server);
        return this.#undo((active) => stopsAtBreakpoint(active.fault) && hitsAnyOf(active, named));
      }
      case "release all":
        return this.#undo(({ fault }) => fault.kind === "hold" || fault.kind === "hold-thread");
    }
  }

  async #waitFor(step: ScheduleStep): Promise<void> {
    const { run } = this.#context;
    switch (step.do) {
      case "await break":
        return this.#awaitBreak(step);
      case "await answer": {
        const isDone = async (): Promise<boolean> => this.#context.scripted?.isDone(step.number) === true;
        await this.#poll(`answer ${step.number}`, isDone, pollMs.messages, step.orMs);
        return;
      }
      case "await quiet":
        await this.#poll("the end of all writes", () => this.#staysQuiet(), pollMs.messages, step.orMs);
        return;
      case "await message":
        return this.#awaitMessage(step);
      case "await role": {
        const named = await this.#resolveServers(step.server);
        const hasRole = async (): Promise<boolean> => {
          const roles = await run.cluster.roles();
          return named.every((server) => matchesRole(step.role, roles.get(server) ?? "none"));
        };
        await this.#poll(`${named.join(", ")} ${step.role}`, hasRole, pollMs.roles, step.orMs);
        return;
      }
    }
  }

  /** True if no write is in flight, and none is reported within `quietMs`. */
  async #staysQuiet(): Promise<boolean> {
    const { run, seenMessages } = this.#context;
    const writesBefore = seenMessages.writes;
    if (!seenMessages.isQuiet) return false;
    await run.sleep(quietMs);
    return seenMessages.isQuiet && seenMessages.writes === writesBefore;
  }

  async #awaitMessage(step: Extract<ScheduleStep, { do: "await message" }>): Promise<void> {
    const links = await this.#resolveLinks(step);
    const matches = (event: MessageEvent): boolean => {
      if (!isSelected(step, event) || !isSentOn(links, event)) return false;
      // After a `hold`, the script waits for a message that is really held. One that slipped through just
      // before the hold took effect must not count.
      const hasSlippedThrough = event.action === "pass" && this.#hasHoldFor(event);
      return !hasSlippedThrough;
    };
    const what = `${step.types.join(" or ")} from ${step.from} to ${step.to}`;
    const isHeldNow = (link: Link): boolean => {
      const event = this.#context.seenMessages.heldMessage(link);
      return event !== undefined && matches(event);
    };
    const hasCome = async (): Promise<boolean> =>
      this.#messageLog.events.some(matches) || links.some(isHeldNow);
    await this.#poll(what, hasCome, pollMs.messages, step.orMs);
    // A message that has passed must not satisfy the next wait, too.
    this.#messageLog.events = [];
  }

  /** Waits until a thread has got to the newest breakpoint of these servers. */
  async #awaitBreak({ server, orMs }: Extract<ScheduleStep, { do: "await break" }>): Promise<void> {
    const { cluster } = this.#context.run;
    const named = await this.#resolveServers(server);
    const isNamed = (each: ServerName): boolean => named.includes(each);
    const newestFault = this.#activeFaults.findLast(
      ({ fault, targets }) => fault.kind === "breakpoint" && targets.some(isNamed),
    );
    if (newestFault?.fault.kind !== "breakpoint")
      throw stepError(`no breakpoint is set on ${server}`, "set one with 'break at'");

    const { fault, targets } = newestFault;
    const isReached = async (): Promise<boolean> => {
      for (const each of targets.filter(isNamed)) if (await cluster.hasReached?.(each, fault)) return true;
      return false;
    };
    await this.#poll(`the break at ${placeOf(fault)}`, isReached, pollMs.roles, orMs);
  }

  /** Lets held messages pass, up to and including the next one of these types. */
  async #pass(selection: MessageSelection): Promise<void> {
    const { types, from, to } = selection;
    const { run, seenMessages } = this.#context;
    const links = await this.#resolveLinks(selection);
    const what = `${types.join(" or ")} from ${from} to ${to}`;
    const findHeld: Probe<{ link: Link; event: MessageEvent }> = async () => {
      for (const link of links) {
        const event = seenMessages.heldMessage(link);
        if (event !== undefined) return { link, event };
      }
      return undefined;
    };
    for (;;) {
      const { link, event } = await this.#poll(what, findHeld, pollMs.messages);
      run.cluster.letPass?.(link);
      // Wait until this message has left. Otherwise the next round would find it again, and pass one too
      // many.
      await this.#poll(
        `the passing of ${what}`,
        async () => seenMessages.heldMessage(link) !== event,
        pollMs.messages,
      );
      if (isSelected(selection, event)) return;
    }
  }

  #hasHoldFor(event: MessageEvent): boolean {
    return this.#activeFaults.some(
      ({ fault }) => fault.kind === "hold" && isSelected(fault, event) && isSentOn(fault.links, event),
    );
  }

  async #apply(id: number, fault: Fault, targets: readonly ServerName[] = []): Promise<void> {
    if (await this.#context.apply(id, fault, this.#letters.get("L")))
      this.#activeFaults.push({ id, fault, targets });
  }

  async #undo(matches: (each: ActiveFault) => boolean): Promise<void> {
    const ending = this.#activeFaults.filter(matches);
    this.#activeFaults = this.#activeFaults.filter((fault) => !ending.includes(fault));
    for (const { id } of ending.toReversed()) await this.#context.undo(id);
  }

  async #resolveServer(name: string): Promise<ServerName> {
    if (name === "leader") return await this.#poll("a leader", () => this.#leader());
    const server = this.#letters.get(name) ?? name;
    const { servers, spares } = this.#context.run.cluster;
    if (servers.includes(server) || spares.includes(server)) return server;
    const letters = [...this.#letters].map(([letter, each]) => `${letter} (${each})`).join(", ");
    throw stepError(`there is no server ${name}`, `there are ${letters}`);
  }

  async #resolveServers(name: string): Promise<readonly ServerName[]> {
    return name === "all" ? this.#context.run.cluster.servers : [await this.#resolveServer(name)];
  }

  async #resolveLinks({ from, to }: MessageSelection): Promise<readonly Link[]> {
    return linksBetween(await this.#resolveServers(from), await this.#resolveServers(to));
  }

  #hitClients({ do: what, session: wanted }: Extract<ScheduleStep, { session: string }>): void {
    const { cluster } = this.#context.run;
    assert(cluster instanceof ServedCluster, "an ensemble that serves programs");
    const targets = cluster.clients().filter(({ session }) => wanted === "all" || session === wanted);
    const whose = wanted === "all" ? "" : ` with session ${wanted}`;
    if (targets.length === 0) throw stepError(`no client${whose} is connected`);

    for (const client of targets) {
      if (what === "disconnect") client.disconnect();
      else if (what === "lose-reply") client.loseNextReply();
      else if (client.session !== "") cluster.expireSession(client.session);
    }
  }

  async #leader(): Promise<ServerName | undefined> {
    const roles = await this.#context.run.cluster.roles();
    return [...roles].find(([, role]) => matchesRole("leads", role))?.[0];
  }

  /** Repeats a probe until it finds something. Throws OperationError after a timeout, or at the run's end. */
  async #poll<T>(what: string, probe: Probe<T>, everyMs?: number): Promise<T>;
  /** Resolves to undefined if it does not happen within `orMs`. */
  async #poll<T>(
    what: string,
    probe: Probe<T>,
    everyMs: number,
    orMs: number | undefined,
  ): Promise<T | undefined>;
  async #poll<T>(
    what: string,
    probe: Probe<T>,
    everyMs = pollMs.roles,
    orMs?: number,
  ): Promise<T | undefined> {
    const { run } = this.#context;
    const untilNs = run.cluster.clock.now() + (orMs ?? stepTimeoutMs) * nsPerMs;
    for (;;) {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
      if (run.stopping || this.#context.isOver?.() === true)
        throw stepError(`the run ended while waiting for ${what}`);
      if (run.cluster.clock.now() >= untilNs) {
        if (orMs !== undefined) return undefined;
        throw stepError(`timed out after ${stepTimeoutMs / 1000} s while waiting for ${what}`);
      }
      await run.sleep(everyMs);
    }
  }
}

function stepError(message: string, hint: string = ""): OperationError {
  return new OperationError("step", message, hint);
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

function matchesRole(wantedRole: AwaitedRole, role: ServerRole): boolean {
  switch (wantedRole) {
    case "leads":
      return role === "leader" || role === "standalone";
    case "follows":
      return role === "follower" || role === "observer";
    case "serves":
      return role !== "none";
    case "is down":
      return role === "none";
  }
}

function namesLetter(step: ScheduleStep): boolean {
  const isLetter = (name: string): boolean => /^[A-Z]$/.test(name);
  if ("server" in step) return isLetter(step.server);
  return "from" in step && (isLetter(step.from) || isLetter(step.to));
}
