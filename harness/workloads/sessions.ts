import { checkOwnEphemerals } from "../../checkers/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import type { Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import { progress } from "./checks.ts";
import { count, weight } from "./options.ts";
import { type Workload, root, type Check, anyVersion } from "./workload.ts";

/*
 * Tests that an ephemeral znode exists exactly as long as its session. Each client is an `Owner`, which
 * creates such znodes, looks for them, and ends its sessions in different ways. After all faults are undone,
 * it waits until no znode is left (`settle`). The history records that wait as the operation "catch-up", so a
 * znode that stays shows as a lack of progress. The variant `persistent` seeds that bug.
 */

const sessionsPath = `${root}/sessions`;

export interface SessionsOptions {
  /** The maximum number of ephemeral znodes per session. */
  readonly keys: number;
  readonly create: number;
  readonly remove: number;
  /** The weights of looking for one's own znode, and of watching those of others. */
  readonly look: number;
  readonly watch: number;
  /** The weights of moving a session to another server, letting it expire, and closing it. */
  readonly move: number;
  readonly crash: number;
  readonly close: number;
}

const ownEphemerals: Check = {
  name: "own-ephemerals",
  run: (history) => checkOwnEphemerals(history, sessionsPath),
};

/**
 * Sessions create ephemeral znodes, watch those of others, move between servers, expire, and are closed.
 */
export const sessions: Workload<SessionsOptions> = {
  name: "sessions",
  summary:
    "sessions that make ephemeral znodes, watch those of others, move, are left to expire, and are closed",
  options: {
    keys: count(5, 1, 100),
    create: weight(20),
    remove: weight(5),
    look: weight(35),
    watch: weight(25),
    move: weight(10),
    crash: weight(1),
    close: weight(2),
  },
  variants: ["persistent"],

  async setup(session) {
    for (const path of [root, sessionsPath]) await createIfAbsent(session, path, "");
  },

  async work(worker, { keys, ...weights }) {
    const owner = new Owner(worker, keys, worker.variant !== "persistent");
    while (await worker.pace()) await owner.act(worker.random.weighted(weights));
    return () => owner.settle();
  },

  async read(session) {
    await session.perform({ op: "getChildren", path: sessionsPath }, { synced: true, final: true });
  },

  functions: ["catch-up"],
  checks: [ownEphemerals, progress],
};

type Act = "create" | "remove" | "look" | "watch" | "move" | "crash" | "close";

const pollMs = 100;

/** One client that opens a series of sessions. */
class Owner {
  readonly #worker: Worker;
  readonly #keys: number;
  readonly #ephemeral: boolean;
  readonly #session: Session;
  /** The znodes that its current session has created. */
  #ownPaths: string[] = [];
  #createdCount = 0;

  constructor(worker: Worker, keys: number, ephemeral: boolean) {
    this.#worker = worker;
    this.#keys = keys;
    this.#ephemeral = ephemeral;
    this.#session = worker.session({ onExpired: () => (this.#ownPaths = []) });
  }

  async act(act: Act): Promise<void> {
    const session = this.#session;
    const ownPath = this.#ownPaths.length === 0 ? undefined : this.#worker.random.pick(this.#ownPaths);
    switch (act) {
      case "create":
        if (this.#ownPaths.length < this.#keys) await this.#create();
        return;
      case "remove":
        if (ownPath === undefined) return;
        // The path is forgotten first, because even an unanswered delete may have removed it.
        this.#ownPaths = this.#ownPaths.filter((path) => path !== ownPath);
        await session.perform({ op: "delete", path: ownPath, version: anyVersion });
        return;
      case "look":
        if (ownPath !== undefined) await session.perform({ op: "exists", path: ownPath });
        return;
      case "watch":
        return this.#watch();
      case "move":
        return session.move();
      case "crash":
        this.#ownPaths = [];
        return session.crash();
      case "close":
        this.#ownPaths = [];
        return session.close();
    }
  }

  /** Ends its session. Then it waits with another one until all ephemeral znodes are gone. */
  async settle(): Promise<void> {
    const { context } = this.#worker;
    const operations = new ClientOperations(this.#worker);
    await this.act("close");
    operations.invoke("catch-up");
    while (!context.stopping) {
      const list = await this.#session.perform({ op: "getChildren", path: sessionsPath }, { synced: true });
      if (list.type === "ok" && list.response.result.children?.length === 0) {
        operations.ok(this.#session.id);
        break;
      }
      await context.sleep(pollMs);
    }
    await this.#session.close();
  }

  async #create(): Promise<void> {
    const path = `${sessionsPath}/${this.#worker.number}.${this.#createdCount++}`;
    const mode = this.#ephemeral ? "ephemeral" : "persistent";
    const sessionBefore = this.#session.id;
    const created = await this.#session.perform({ op: "create", path, data: "", mode });
    // `perform` may replace an expired session. We track the znode only if no such change has happened.
    const isSameSession = sessionBefore === undefined || sessionBefore === this.#session.id;
    if (created.type === "ok" && isSameSession) this.#ownPaths.push(path);
  }

  /** Watches the list and one of its znodes. */
  async #watch(): Promise<void> {
    const list = await this.#session.perform({ op: "getChildren", path: sessionsPath, watch: true });
    const children = list.type === "ok" ? (list.response.result.children ?? []) : [];
    if (children.length === 0) return;
    const path = `${sessionsPath}/${this.#worker.random.pick(children)}`;
    await this.#session.perform({ op: "exists", path, watch: true });
  }
}
