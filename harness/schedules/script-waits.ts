import { type Fault, type Link, type MessageEvent, type ServerName, placeOf } from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { ScriptedOperations } from "../clients/scripted-operations.ts";
import { isSentOn } from "./links.ts";
import { type Poller, type Probe, pollMs, stepError } from "./script-poller.ts";
import { type ScriptServers, matchesRole } from "./script-servers.ts";
import type { MessageLog, SeenMessages } from "./seen-messages.ts";
import { clientOperations } from "../clients/scripted-operations.ts";
import { type MessageSelection, type ScheduleStep, isSelected } from "./step.ts";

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
  ...clientOperations,
]);

type WaitingStep = Extract<ScheduleStep, { do: `await ${string}` }>;

/** A fault that a step has applied, and that no step has ended yet. */
export interface ActiveFault {
  readonly id: number;
  readonly fault: Fault;
  /** The servers that its step named. */
  readonly targets: readonly ServerName[];
}

interface WaitContext {
  readonly run: Pick<FaultContext, "cluster" | "sleep">;
  readonly seenMessages: SeenMessages;
  readonly scripted?: ScriptedOperations | undefined;
}

/** What the waits share with their script. */
interface ScriptParts {
  readonly poller: Poller;
  readonly servers: ScriptServers;
  readonly activeFaults: () => readonly ActiveFault[];
}

/**
 * Takes the steps that wait, for one list of steps. Call `close` after the last step.
 *
 * A message can pass before the step that waits for it begins. So this class logs all messages that any of
 * the steps awaits, and clears that log at the steps in `resetsMessageLog`.
 */
export class ScriptWaits {
  readonly #context: WaitContext;
  readonly #poller: Poller;
  readonly #servers: ScriptServers;
  readonly #activeFaults: ScriptParts["activeFaults"];
  /** The recent messages for which one of the steps may wait. */
  readonly #messageLog: MessageLog;

  constructor(context: WaitContext, parts: ScriptParts, steps: readonly ScheduleStep[]) {
    this.#context = context;
    this.#poller = parts.poller;
    this.#servers = parts.servers;
    this.#activeFaults = parts.activeFaults;
    const awaited = steps.filter((step) => step.do === "await message");
    this.#messageLog = context.seenMessages.begin((event) => awaited.some((step) => isSelected(step, event)));
  }

  close(): void {
    this.#context.seenMessages.end(this.#messageLog);
  }

  /** Call it before each step, also before one that does not wait. */
  noteStep(step: ScheduleStep): void {
    if (resetsMessageLog.has(step.do)) this.#messageLog.events = [];
  }

  async waitFor(step: WaitingStep): Promise<void> {
    const { run } = this.#context;
    switch (step.do) {
      case "await break":
        return this.#awaitBreak(step);
      case "await answer": {
        const isDone = async (): Promise<boolean> => this.#context.scripted?.isDone(step.number) === true;
        await this.#poller.poll(`answer ${step.number}`, isDone, pollMs.messages, step.orMs);
        return;
      }
      case "await quiet":
        await this.#poller.poll(
          "the end of all writes",
          () => this.#staysQuiet(),
          pollMs.messages,
          step.orMs,
        );
        return;
      case "await message":
        return this.#awaitMessage(step);
      case "await role": {
        const named = await this.#servers.resolve(step.server);
        const hasRole = async (): Promise<boolean> => {
          const roles = await run.cluster.roles();
          return named.every((server) => matchesRole(step.role, roles.get(server) ?? "none"));
        };
        await this.#poller.poll(`${named.join(", ")} ${step.role}`, hasRole, pollMs.roles, step.orMs);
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
    const links = await this.#servers.resolveLinks(step);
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
    await this.#poller.poll(what, hasCome, pollMs.messages, step.orMs);
    // A message that has passed must not satisfy the next wait, too.
    this.#messageLog.events = [];
  }

  /** Waits until a thread has got to the newest breakpoint of these servers. */
  async #awaitBreak({ server, orMs }: Extract<ScheduleStep, { do: "await break" }>): Promise<void> {
    const { cluster } = this.#context.run;
    const named = await this.#servers.resolve(server);
    const isNamed = (each: ServerName): boolean => named.includes(each);
    const newestFault = this.#activeFaults().findLast(
      ({ fault, targets }) => fault.kind === "breakpoint" && targets.some(isNamed),
    );
    if (newestFault?.fault.kind !== "breakpoint")
      throw stepError(`no breakpoint is set on ${server}`, "set one with 'break at'");

    const { fault, targets } = newestFault;
    const isReached = async (): Promise<boolean> => {
      for (const each of targets.filter(isNamed)) if (await cluster.hasReached?.(each, fault)) return true;
      return false;
    };
    await this.#poller.poll(`the break at ${placeOf(fault)}`, isReached, pollMs.roles, orMs);
  }

  /** Lets held messages pass, up to and including the next one of these types. */
  async pass(selection: MessageSelection): Promise<void> {
    const { types, from, to } = selection;
    const { run, seenMessages } = this.#context;
    const links = await this.#servers.resolveLinks(selection);
    const what = `${types.join(" or ")} from ${from} to ${to}`;
    const findHeld: Probe<{ link: Link; event: MessageEvent }> = async () => {
      for (const link of links) {
        const event = seenMessages.heldMessage(link);
        if (event !== undefined) return { link, event };
      }
      return undefined;
    };
    for (;;) {
      const { link, event } = await this.#poller.poll(what, findHeld, pollMs.messages);
      run.cluster.letPass?.(link);
      // Wait until this message has left. Otherwise the next round would find it again, and pass one too
      // many.
      await this.#poller.poll(
        `the passing of ${what}`,
        async () => seenMessages.heldMessage(link) !== event,
        pollMs.messages,
      );
      if (isSelected(selection, event)) return;
    }
  }

  #hasHoldFor(event: MessageEvent): boolean {
    return this.#activeFaults().some(
      ({ fault }) => fault.kind === "hold" && isSelected(fault, event) && isSentOn(fault.links, event),
    );
  }
}
