import { type ServerRole, ServedCluster } from "../../clusters/index.ts";
import {
  OperationError,
  type MessageEvent,
  type Fault,
  type Link,
  type ServerName,
  assert,
  placeOf,
  serverName,
} from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { ScriptedOperations } from "../clients/scripted-operations.ts";
import { linksBetween } from "./links.ts";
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

/** The parts of a run that a script uses. */
export interface ScriptContext {
  readonly run: Pick<FaultContext, "cluster" | "stopping" | "stop" | "sleep">;
  readonly seen: SeenMessages;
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
  taken?(id: number): void;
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

/** Takes the steps of a schedule, one after the other. Later steps can undo the steps of an earlier `run`. */
export class Script {
  readonly #context: ScriptContext;
  readonly #names = new Map<string, ServerName>();
  #seen: MessageLog = { events: [] };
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
    this.#seen = this.#context.seen.begin((event) => awaited.some((step) => isSelected(step, event)));
    try {
      if (steps.some(namesLetter)) await this.#nameServers();
      const { scripted } = this.#context;
      if (scripted !== undefined)
        await this.#poll("a session of every client", async () => scripted.areReady || undefined);
      for (const step of steps) {
        if (this.#context.isOver?.() === true) return { stoppedAt: id, reason: "its time was up" };
        await this.#takeStep(id, step);
        if (!isFaultStep(step)) this.#context.taken?.(id);
        id++;
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      // Nothing more will happen that the workload could wait for.
      if (steps.some((step) => step.do === "end")) this.#context.run.stop();
      return { stoppedAt: id, reason: error.message };
    } finally {
      this.#context.seen.end(this.#seen);
    }
  }

  /** Undoes what the steps have done, the latest first. */
  async heal(): Promise<void> {
    await this.#undo(() => true);
  }

  /** The server that each letter stands for, once the script has begun. */
  get letters(): ReadonlyMap<string, ServerName> {
    return this.#names;
  }

  /** L is the leader, and A, B, ... are the others. */
  async #nameServers(): Promise<void> {
    const { cluster } = this.#context.run;
    const leader = await this.#poll("a leader", () => this.#leader());
    this.#names.set("L", leader);
    const others = cluster.servers.filter((server) => server !== leader);
    for (const [i, server] of others.entries())
      this.#names.set(String.fromCodePoint("A".codePointAt(0)! + i), server);
  }

  /** Throws OperationError for a step that could not be taken in time, or that names no server. */
  async #takeStep(id: number, step: ScheduleStep): Promise<void> {
    const { run } = this.#context;
    switch (step.do) {
      case "fault": {
        this.#seen.events = [];
        const targets = await this.#servers(step.server);
        return this.#apply(id, faultOfStep(step, targets, run.cluster), targets);
      }
      case "hold": {
        this.#seen.events = [];
        const { do: kind, from: _from, to: _to, ...which } = step;
        return this.#apply(id, { kind, links: await this.#links(step), ...which });
      }
      case "hold thread": {
        this.#seen.events = [];
        const servers = await this.#servers(step.server);
        return this.#apply(id, { kind: "hold-thread", servers, thread: step.thread });
      }
      case "break": {
        this.#seen.events = [];
        const servers = await this.#servers(step.server);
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
        this.#seen.events = [];
        this.#context.scripted?.give({ do: step.do, server: await this.#server(step.server) });
        return;
      case "heal":
        return this.heal();
      case "sleep":
        return run.sleep(step.ms);
      case "end":
        return run.stop();
      default:
        return step.do.startsWith("await") ? this.#waitFor(step) : this.#endFaults(step);
    }
  }

  async #endFaults(step: ScheduleStep): Promise<void> {
    switch (step.do) {
      case "undo": {
        this.#seen.events = [];
        const named = await this.#servers(step.server);
        const ending = this.#activeFaults.filter(
          ({ fault, targets }) =>
            step.kinds.some((kind) => kind === fault.kind) &&
            targets.some((server) => named.includes(server)),
        );
        if (ending.some(({ targets }) => targets.length > named.length))
          throw new OperationError(
            "step",
            `a fault that hit all servers cannot be undone for ${step.server} alone`,
            "",
          );
        return this.#undo((each) => ending.includes(each));
      }
      case "release": {
        const links = JSON.stringify(await this.#links(step));
        return this.#undo(
          ({ fault }) =>
            fault.kind === "hold" &&
            JSON.stringify(fault.links) === links &&
            fault.zxid === step.zxid &&
            fault.types.join() === step.types.join(),
        );
      }
      case "release thread": {
        const named = await this.#servers(step.server);
        return this.#undo(
          ({ fault }) =>
            fault.kind === "hold-thread" &&
            fault.thread === step.thread &&
            fault.servers.every((server) => named.includes(server)),
        );
      }
      case "continue": {
        const named = await this.#servers(step.server);
        return this.#undo(
          ({ fault, targets }) =>
            fault.kind === "breakpoint" &&
            fault.fails === undefined &&
            targets.some((each) => named.includes(each)),
        );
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
        const isDone = async (): Promise<true | undefined> =>
          this.#context.scripted?.isDone(step.number) === true || undefined;
        await this.#poll(`answer ${step.number}`, isDone, pollMs.messages, step.orMs);
        return;
      }
      case "await quiet": {
        const { seen } = this.#context;
        const isQuiet = async (): Promise<true | undefined> => {
          const { writes } = seen;
          if (!seen.isQuiet) return undefined;
          await run.sleep(quietMs);
          return (seen.isQuiet && seen.writes === writes) || undefined;
        };
        await this.#poll("the end of all writes", isQuiet, pollMs.messages, step.orMs);
        return;
      }
      case "await message":
        return this.#awaitMessage(step);
      case "await role": {
        const named = await this.#servers(step.server);
        const hasRole = async (): Promise<true | undefined> => {
          const roles = await run.cluster.roles();
          return named.every((server) => matchesRole(step.role, roles.get(server) ?? "none")) || undefined;
        };
        await this.#poll(`${named.join(", ")} ${step.role}`, hasRole, pollMs.roles, step.orMs);
        return;
      }
    }
  }

  async #awaitMessage(step: Extract<ScheduleStep, { do: "await message" }>): Promise<void> {
    const links = new Set((await this.#links(step)).map(([from, to]) => `${from} ${to}`));
    const matches = (event: MessageEvent): boolean => {
      const { action, from, to } = event;
      const link = [serverName(from), serverName(to)] as const;
      if (!isSelected(step, event) || !links.has(link.join(" "))) return false;
      // The script is not waiting for messages that passed just before the hold took effect.
      return action !== "pass" || !this.#isHeld(link, event);
    };
    const what = `${step.types.join(" or ")} from ${step.from} to ${step.to}`;
    const isHeldNow = (link: string): boolean => {
      const event = this.#context.seen.held(link.split(" ") as unknown as Link);
      return event !== undefined && matches(event);
    };
    const hasCome = async (): Promise<true | undefined> =>
      this.#seen.events.some(matches) || [...links].some(isHeldNow) || undefined;
    await this.#poll(what, hasCome, pollMs.messages, step.orMs);
    this.#seen.events = [];
  }

  /** Waits until a thread has got to the newest breakpoint of these servers. */
  async #awaitBreak({ server, orMs }: Extract<ScheduleStep, { do: "await break" }>): Promise<void> {
    const { cluster } = this.#context.run;
    const named = await this.#servers(server);
    const isNamed = (each: ServerName): boolean => named.includes(each);
    const newest = this.#activeFaults.findLast(
      ({ fault, targets }) => fault.kind === "breakpoint" && targets.some(isNamed),
    );
    if (newest?.fault.kind !== "breakpoint")
      throw new OperationError("step", `no breakpoint is set on ${server}`, "set one with 'break at'");
    const { fault, targets } = newest;
    const isReached = async (): Promise<true | undefined> => {
      for (const each of targets.filter(isNamed)) if (await cluster.hasReached?.(each, fault)) return true;
      return undefined;
    };
    await this.#poll(`the break at ${placeOf(fault)}`, isReached, pollMs.roles, orMs);
  }

  /** Lets held messages pass, up to and including the next one of these types. */
  async #pass(selection: MessageSelection): Promise<void> {
    const { types, from, to } = selection;
    const { run, seen } = this.#context;
    const links = await this.#links(selection);
    const what = `${types.join(" or ")} from ${from} to ${to}`;
    for (let isLast = false; !isLast;) {
      const [link, event] = await this.#poll(
        what,
        async () =>
          links.map((each) => [each, seen.held(each)] as const).find(([, held]) => held !== undefined),
        pollMs.messages,
      );
      isLast = isSelected(selection, event!);
      run.cluster.letPass?.(link);
      const hasPassed = async (): Promise<true | undefined> => seen.held(link) !== event || undefined;
      await this.#poll(`the passing of ${what}`, hasPassed, pollMs.messages);
    }
  }

  #isHeld([from, to]: Link, event: MessageEvent): boolean {
    return this.#activeFaults.some(
      ({ fault }) =>
        fault.kind === "hold" &&
        isSelected(fault, event) &&
        fault.links.some((link) => link[0] === from && link[1] === to),
    );
  }

  async #apply(id: number, fault: Fault, targets: readonly ServerName[] = []): Promise<void> {
    if (await this.#context.apply(id, fault, this.#names.get("L")))
      this.#activeFaults.push({ id, fault, targets });
  }

  async #undo(matches: (each: ActiveFault) => boolean): Promise<void> {
    const ending = this.#activeFaults.filter(matches);
    this.#activeFaults = this.#activeFaults.filter((each) => !ending.includes(each));
    for (const { id } of ending.toReversed()) await this.#context.undo(id);
  }

  async #server(name: string): Promise<ServerName> {
    if (name === "leader") return await this.#poll("a leader", () => this.#leader());
    const server = this.#names.get(name) ?? name;
    const { servers, spares } = this.#context.run.cluster;
    if (servers.includes(server) || spares.includes(server)) return server;
    const letters = [...this.#names].map(([letter, each]) => `${letter} (${each})`).join(", ");
    throw new OperationError("step", `there is no server ${name}`, `there are ${letters}`);
  }

  async #servers(name: string): Promise<readonly ServerName[]> {
    return name === "all" ? this.#context.run.cluster.servers : [await this.#server(name)];
  }

  async #links({ from, to }: MessageSelection): Promise<readonly Link[]> {
    return linksBetween(await this.#servers(from), await this.#servers(to));
  }

  #hitClients({ do: what, session: wanted }: Extract<ScheduleStep, { session: string }>): void {
    const { cluster } = this.#context.run;
    assert(cluster instanceof ServedCluster, "an ensemble that serves programs");
    const targets = cluster.clients().filter(({ session }) => wanted === "all" || session === wanted);
    const whose = wanted === "all" ? "" : ` with session ${wanted}`;
    if (targets.length === 0) throw new OperationError("step", `no client${whose} is connected`, "");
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

  async #poll<T>(what: string, probe: () => Promise<T | undefined>, everyMs?: number): Promise<T>;
  /** Resolves to undefined if it does not happen within `orMs`. */
  async #poll<T>(
    what: string,
    probe: () => Promise<T | undefined>,
    everyMs: number,
    orMs: number | undefined,
  ): Promise<T | undefined>;
  async #poll<T>(
    what: string,
    probe: () => Promise<T | undefined>,
    everyMs = pollMs.roles,
    orMs?: number,
  ): Promise<T | undefined> {
    const { run } = this.#context;
    const untilNs = run.cluster.clock.now() + (orMs ?? stepTimeoutMs) * 1e6;
    for (;;) {
      const found = await probe();
      if (found !== undefined) return found;
      if (run.stopping || this.#context.isOver?.() === true)
        throw new OperationError("step", `the run ended while waiting for ${what}`, "");
      if (run.cluster.clock.now() >= untilNs) {
        if (orMs !== undefined) return undefined;
        throw new OperationError(
          "step",
          `timed out after ${stepTimeoutMs / 1000} s while waiting for ${what}`,
          "",
        );
      }
      await run.sleep(everyMs);
    }
  }
}

function matchesRole(wanted: AwaitedRole, role: ServerRole): boolean {
  switch (wanted) {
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
