import {
  type EventDraft,
  type Fault,
  type FaultEvent,
  type FaultKind,
  type Link,
  type ServiceFact,
  faultEventDraft,
  serviceFactDraft,
  traitsOf,
} from "../../../../../model/index.ts";
import { parseWords } from "./words.ts";

/** With these, a voter has 5 s to recover. */
const usualTimeouts = {
  initLimitMs: 1000,
  syncLimitMs: 900,
  cnxTimeoutMs: 300,
  maxNotificationIntervalMs: 100,
  observerDelayMs: 200,
  flushDelayMs: 0,
};

const actionsByVerb: Readonly<Record<string, readonly FaultEvent["action"][]>> = {
  begin: ["apply"],
  inject: ["apply", "applied"],
  release: ["undo"],
  undo: ["undone"],
  skip: ["skipped"],
};

/** The steps about faults, processes and the machine (README.md). */
export class ServiceSteps {
  #servers = ["s1", "s2", "s3"];
  /** The text of each fault. Its position is its id. */
  readonly #faults: string[] = [];

  /** Undefined for any other step. */
  eventsOf(step: string): readonly EventDraft[] | undefined {
    const { plain, fields } = parseWords(step);
    const [verb = "", ...rest] = plain;
    const actions = actionsByVerb[verb];
    if (actions !== undefined) return actions.map((action) => this.#faultEvent(action, rest));
    return this.#factsOf(verb, rest, fields)?.map(serviceFactDraft);
  }

  #factsOf(verb: string, names: readonly string[], fields: object): readonly ServiceFact[] | undefined {
    switch (verb) {
      case "timeouts": {
        if (names.length > 0) this.#servers = [...names];
        const servers = this.#servers;
        const voters = "voters" in fields ? String(fields.voters).split(",") : servers;
        return [{ f: "timeouts", ...usualTimeouts, ...fields, servers, voters }];
      }
      case "measured": {
        const idle = { forMs: 1e6, ranMs: 0, queuedMs: 0, lateMs: 0, awaitsDisk: names.includes("disk") };
        const named = this.#servers.filter((server) => names.includes(server));
        const servers = named.length > 0 ? named : this.#servers;
        return servers.map((server) => ({ f: "processor", server, ...idle, ...fields }));
      }
      case "down":
      case "listens":
      case "refuses":
        return names.map((server) => ({ f: verb, server }));
      case "alone":
        return [{ f: verb }];
      default:
        return undefined;
    }
  }

  #faultEvent(action: FaultEvent["action"], [kind = "", ...targets]: readonly string[]): EventDraft {
    const text = [kind, ...targets].join(" ");
    if (!this.#faults.includes(text)) this.#faults.push(text);
    const event = { family: kind, id: this.#faults.indexOf(text), action };
    if (action !== "apply") return faultEventDraft(event);

    const links = targets.flatMap((target) => this.#linksOf(target));
    const hit = {
      servers: { servers: targets },
      cuts: { cuts: links },
      links: { links },
      members: { leaving: [], joining: targets },
      nothing: {},
    }[traitsOf(kind as FaultKind).hits];
    return faultEventDraft({ ...event, fault: { kind, ...hit } as Fault });
  }

  /** "s1>s2" is one link, and "s1" all links of that server. */
  #linksOf(target: string): readonly Link[] {
    const [from = "", to] = target.split(">");
    if (to !== undefined) return [[from, to]];
    const others = this.#servers.filter((server) => server !== from);
    return others.flatMap((other): Link[] => [
      [from, other],
      [other, from],
    ]);
  }
}
