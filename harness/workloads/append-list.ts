import { checkAppendLists } from "../../checkers/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent, existsAfter } from "../clients/create-if-absent.ts";
import type { Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import { writesLinearizable } from "./checks.ts";
import { count, weight } from "./options.ts";
import { type Workload, root, type Check, anyVersion } from "./workload.ts";

/*
 * Clients append unique elements to lists. A list keeps every write and their order, so a later read shows
 * whether one was lost or reordered. Each list is the data of one znode, such as "0.0 2.0 0.1", where 2.0 is
 * the first element of client 2. A *key* stands for a series of lists: when one is full, the next begins.
 */

const listPrefix = `${root}/list-`;

export interface AppendListOptions {
  /** The number of lists in use at a time. */
  readonly keys: number;
  /** The length at which a list is full and another begins. */
  readonly length: number;
  readonly append: number;
  readonly read: number;
}

/** How many times an append reads the list again because another client was faster. */
const attemptsMax = 20;

const appendedLists: Check = { name: "append-list", run: (history) => checkAppendLists(history) };

/**
 * Append-only lists. A client reads a list and writes it with one more element, by a setData on the version
 * that it has read. The variant `unversioned` writes regardless of the version.
 */
export const appendList: Workload<AppendListOptions> = {
  name: "append-list",
  summary: "appends to lists by read-modify-write, with a conditional setData",
  options: {
    keys: count(5, 1, 1000),
    length: count(100, 1, 10_000),
    append: weight(60),
    read: weight(40),
  },
  variants: ["unversioned"],

  async setup(session, { keys }) {
    await createIfAbsent(session, root, "");
    for (let key = 0; key < keys; key++) await createIfAbsent(session, pathOf(key, 0), "");
  },

  async work(worker, { keys, append, read, ...options }) {
    const appender = new Appender(worker, options);
    while (await worker.pace()) {
      const key = worker.random.below(keys);
      if (worker.random.weighted({ append, read }) === "append") await appender.append(key);
      else await appender.read(key);
    }
    await appender.session.close();
  },

  async read(session, _server, { keys }) {
    for (let key = 0; key < keys; key++) {
      // The number of generations is unknown, so they are read until one is missing or cannot be read.
      for (let generation = 0; ; generation++) {
        const path = pathOf(key, generation);
        const read = await session.perform({ op: "getData", path }, { synced: true, final: true });
        if (read.type !== "ok") break;
      }
    }
  },

  functions: ["append", "read"],
  checks: [appendedLists, writesLinearizable((path) => path.startsWith(listPrefix))],
  hasManyKeys: true,
};

/** When the list of a key is full, its next *generation* takes over: list-3-0, then list-3-1. */
function pathOf(key: number, generation: number): string {
  return `${listPrefix}${key}-${generation}`;
}

interface List {
  readonly elements: readonly string[];
  readonly version: number;
}

/** One client that appends and reads. */
class Appender {
  readonly session: Session;
  readonly #worker: Worker;
  readonly #options: Pick<AppendListOptions, "length">;
  readonly #operations: ClientOperations;
  /** For each key: the newest list that is not known to be full. */
  readonly #generations = new Map<number, number>();
  #appends = 0;

  constructor(worker: Worker, options: Pick<AppendListOptions, "length">) {
    this.#worker = worker;
    this.#options = options;
    this.session = worker.session();
    this.#operations = new ClientOperations(worker);
  }

  async read(key: number): Promise<void> {
    const path = this.#currentPath(key);
    this.#operations.invoke("read", { list: path });
    const list = await this.#load(path);
    if (list === undefined) this.#operations.fail("not read");
    else this.#operations.ok(this.session.id, { list: path, elements: list.elements });
  }

  async append(key: number): Promise<void> {
    const path = this.#currentPath(key);
    const element = `${this.#worker.number}.${this.#appends++}`;
    this.#operations.invoke("append", { list: path, element });
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      const list = await this.#load(path);
      if (list === undefined) break;
      if (list.elements.length >= this.#options.length) {
        this.#operations.fail("the list is full");
        await this.#beginNextList(key);
        return;
      }
      const data = [...list.elements, element].join(" ");
      const version = this.#worker.variant === undefined ? list.version : anyVersion;
      const written = await this.session.perform({ op: "setData", path, data, version });
      if (written.type === "ok") return this.#operations.ok(this.session.id);
      // This write may have taken effect, so a retry could append the element twice. After a definite
      // failure, a retry is safe.
      if (written.type === "info") return this.#operations.info(written.reason);
    }
    this.#operations.fail("not written");
  }

  /** Undefined if it could not be read. */
  async #load(path: string): Promise<List | undefined> {
    const read = await this.session.perform({ op: "getData", path });
    if (read.type !== "ok") return undefined;
    const { data, stat } = read.response.result;
    const elements = (data ?? "").split(" ").filter((element) => element !== "");
    return { elements, version: stat?.version ?? anyVersion };
  }

  /** Creates the next list of the key, unless somebody already has. */
  async #beginNextList(key: number): Promise<void> {
    const generation = this.#currentGeneration(key) + 1;
    const path = pathOf(key, generation);
    const creation = await this.session.perform({ op: "create", path, data: "", mode: "persistent" });
    if (existsAfter(creation)) this.#generations.set(key, generation);
  }

  #currentGeneration(key: number): number {
    return this.#generations.get(key) ?? 0;
  }

  #currentPath(key: number): string {
    return pathOf(key, this.#currentGeneration(key));
  }
}
