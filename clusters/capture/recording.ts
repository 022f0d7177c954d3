import { type Acl, type EventDraft, maskedAcl } from "../../model/sequential/znodes/index.ts";
import { type Disguise, disguisedAuth, disguisedEntry, disguisedPath, newDisguise } from "./disguise.ts";
import type { ProxyLegs } from "./proxy-legs.ts";
import { RecentMap } from "./recent-map.ts";
import type { TrafficAccount } from "./traffic-account.ts";

/** The fields of requests and results that list paths or names. `data` is such a list in setWatches. */
const pathLists = ["children", "ephemerals", "data", "exists", "persistent", "persistentRecursive"];
/** The fields of a multi that list requests or results. */
const messageLists = ["operations", "results", "reads"];

/** The connection that an event came from. */
export interface EventSource {
  /** See `ProxyLegs`. It may become true after the connection's first events. */
  readonly isSecondLeg: boolean;
}

export interface RecordingOptions {
  /** Appends an event to the history. */
  readonly record: (event: EventDraft, source?: EventSource) => void;
  /** Only captures have these two. */
  readonly legs?: ProxyLegs;
  readonly account?: TrafficAccount;
  /** Replaces the data of a znode. By default they are kept. */
  readonly disguise?: Disguise | undefined;
  /** Replaces the name of a znode. By default it is kept. */
  readonly disguiseName?: Disguise | undefined;
  /** True for the embedded ensemble. Its history shows who may do what. */
  readonly isEmbedded?: boolean;
  /** The numbers of the processes, if other recordings write to the same history. */
  readonly processes?: { readonly first: number; readonly step: number };
}

/** Where the events of all connections go, and what these connections know of each other. */
export class Recording {
  /** The passwords that servers have given out, by session. They stay in memory. */
  readonly passwords: RecentMap<string, string> = new RecentMap();
  /** Replaces credentials, in the same way for all connections. */
  readonly disguiseId: Disguise = newDisguise();
  readonly options: RecordingOptions;
  /** The length of the message that is being decoded, without the data that a disguise has dropped. */
  messageBytes = 0;
  readonly #idleProcesses: number[] = [];
  #processCount = 0;

  constructor(options: RecordingOptions) {
    this.options = options;
  }

  /** The process that the events of sessions and watches name. */
  get firstProcess(): number {
    return this.options.processes?.first ?? 0;
  }

  /**
   * A process that has no operation in flight. New ones are numbered first, first + step, and so on, so that
   * recordings which share a history never use the same number.
   */
  takeProcess(): number {
    const { first = 0, step = 1 } = this.options.processes ?? {};
    return this.#idleProcesses.pop() ?? first + step * this.#processCount++;
  }

  releaseProcess(process: number): void {
    this.#idleProcesses.push(process);
  }

  /** A request, a result or a watch event without credentials, and with the disguises of the options. */
  disguise<Message extends object>(message: Message): Message {
    const copy: Record<string, unknown> = {};
    for (const field in message) {
      const value: unknown = message[field];
      if (typeof value === "string") copy[field] = this.#disguiseText(field, value);
      else if (Array.isArray(value)) copy[field] = this.#disguiseList(field, value);
      else copy[field] = value;
    }
    return copy as Message;
  }

  #disguiseText(field: string, text: string): string {
    const { disguise, isEmbedded } = this.options;
    // A password is never recorded. The embedded ensemble's history gets a substitute, so that its ACLs can
    // still be checked.
    if (field === "auth") return isEmbedded ? disguisedAuth(text, this.disguiseId) : "";
    if (field === "data" && disguise !== undefined) {
      this.messageBytes -= text.length;
      return disguise(text);
    }
    return field === "path" || field === "prefix" ? this.#disguisePath(text) : text;
  }

  #disguiseList(field: string, items: readonly unknown[]): readonly unknown[] {
    if (pathLists.includes(field)) return items.map((path) => this.#disguisePath(path as string));
    if (messageLists.includes(field)) return items.map((message) => this.disguise(message as object));
    if (field !== "acl") return items;
    const acl = items.map((entry) => disguisedEntry(entry as Acl, this.disguiseId));
    return this.options.isEmbedded ? acl : maskedAcl(acl);
  }

  #disguisePath(path: string): string {
    const { disguiseName } = this.options;
    return disguiseName === undefined ? path : disguisedPath(path, disguiseName);
  }
}
