import { type Verdict, checkCurrentReads, linearizableTable } from "../../checkers/index.ts";
import { EventTable, casRegister, type Event } from "../../model/index.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { performScripted } from "../clients/scripted-client.ts";
import type { Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import type { ResponseShape } from "./programs/lines.ts";
import type { ProgramTask } from "./programs/task.ts";
import { writesLinearizable } from "./checks.ts";
import { count, dataBytes, weight } from "./options.ts";
import { type Workload, padToBytes, initialValue, root, anyVersion } from "./workload.ts";

/*
 * Clients read and write *registers*: single values that each write replaces. There are three modes:
 *
 * - Normally, zabcheck's own clients send random requests to several znodes (`workAtRandom`).
 * - If the run's schedule has steps for clients, they do only what those steps say (`performScripted`).
 * - If a third-party program is tested, its copies are the clients. `registerTask` tells them what to do, and
 *   `checkRegister` checks their answers.
 */

const registerPrefix = `${root}/register-`;

export interface RegisterOptions {
  /** The number of znodes. */
  readonly keys: number;
  /** The size of a value in bytes. */
  readonly size: number;
  /** The weights of the kinds of operations. */
  readonly getData: number;
  readonly setData: number;
  readonly setDataVersion: number;
  readonly syncGetData: number;
  readonly watch: number;
  readonly move: number;
  /** 1 if a read that a schedule asks for may go to a server in read-only mode; otherwise 0. */
  readonly readOnly: number;
}

const pathOf = (key: number): string => `${registerPrefix}${key}`;

/** The longest pause between two operations of a program. */
const restMs = 20;

/** What a program must answer to "read". */
export const writtenValue: ResponseShape = {
  expected: 'what was written last, such as {"value": "1.7"}, or {"value": null} if nothing was',
  accepts: (given) => given !== undefined,
};

/**
 * All copies of a program read and write one register. `turn` is repeated during the run, and `settle` runs
 * once after all faults are undone. Each value is written once, so that a read identifies its write.
 */
export const registerTask: ProgramTask = {
  async turn(client, { random, context }) {
    await context.sleep(random.between(0, restMs));
    if (random.chance(0.5)) await client.perform("read", null, writtenValue);
    else await client.perform("write", client.uniqueName());
  },
  async settle(client) {
    await client.finish();
    await client.perform("read", null, writtenValue);
  },
};

/** The time limit of a search. Beyond it the verdict is `unknown`. */
const searchMs = 60_000;

const registerFunctions: ReadonlySet<string> = new Set(["read", "write", "cas"]);

/** Checks the reads, writes and exchanges of programs. */
export function checkRegister(events: readonly Event[]): readonly Verdict[] {
  const ownEvents = events.filter(({ f }) => registerFunctions.has(f));
  return [
    linearizableTable(EventTable.of(ownEvents), casRegister(), { timeMs: searchMs }),
    checkCurrentReads(ownEvents),
  ];
}

/**
 * Several registers, each in a znode that every worker reads and writes: setData with and without an expected
 * version, getData, sync followed by getData, and reads that set a watch. Sessions sometimes move to another
 * server by themselves, like those of clients that balance load. Every value is written only once, so that a
 * read identifies its write.
 */
export const register: Workload<RegisterOptions> = {
  name: "register",
  summary:
    "several znodes: setData with and without version, getData, sync+getData, watches, sessions that move",
  options: {
    keys: count(5, 1, 1000),
    size: dataBytes,
    getData: weight(40),
    setData: weight(20),
    setDataVersion: weight(15),
    syncGetData: weight(10),
    watch: weight(10),
    move: weight(2),
    readOnly: count(0, 0, 1),
  },

  async setup(session, { keys }) {
    await createIfAbsent(session, root, "");
    for (let key = 0; key < keys; key++) await createIfAbsent(session, pathOf(key), initialValue);
  },

  async work(worker, options) {
    const { scripted } = worker.context.options;
    if (scripted !== undefined) return performScripted(worker, scripted, pathOf, options.readOnly === 1);
    await workAtRandom(worker, options);
  },

  async read(session, _server, { keys }) {
    for (let key = 0; key < keys; key++) {
      await session.perform({ op: "getData", path: pathOf(key) }, { synced: true, final: true });
    }
  },

  checks: [writesLinearizable((path) => path.startsWith(registerPrefix))],
  programs: {
    task: registerTask,
    functions: ["read", "write"],
    check: { name: "linearizable", run: checkRegister },
    load: { isWrite: ({ f }) => f === "write", isFinal: ({ f }) => f === "read" },
  },
  hasManyKeys: true,
};

async function workAtRandom(worker: Worker, options: RegisterOptions): Promise<void> {
  const { keys, size, readOnly: _, ...weights } = options;
  const session = worker.session();
  // By path: the last version that this client has seen. `read` and `write` update it.
  const versions = new Map<string, number>();
  let writes = 0;
  const nextValue = (): string => padToBytes(`${worker.number}.${writes++}`, size);

  while (await worker.pace()) {
    const path = pathOf(worker.random.below(keys));
    switch (worker.random.weighted(weights)) {
      case "getData":
        await read(session, path, versions);
        break;
      case "watch":
        await read(session, path, versions, { watch: true });
        break;
      case "syncGetData":
        await read(session, path, versions, { synced: true });
        break;
      case "setData":
        await write(session, path, nextValue(), anyVersion, versions);
        break;
      case "setDataVersion":
        await write(session, path, nextValue(), versions.get(path) ?? 0, versions);
        break;
      case "move":
        session.move();
        break;
    }
  }
  await session.close();
}

async function read(
  session: Session,
  path: string,
  versions: Map<string, number>,
  { watch = false, synced = false } = {},
): Promise<void> {
  const performed = await session.perform({ op: "getData", path, ...(watch ? { watch } : {}) }, { synced });
  if (performed.type === "ok") versions.set(path, performed.response.result.stat?.version ?? 0);
}

async function write(
  session: Session,
  path: string,
  data: string,
  version: number,
  versions: Map<string, number>,
): Promise<void> {
  const performed = await session.perform({ op: "setData", path, data, version });
  if (performed.type === "ok") versions.set(path, performed.response.result.stat?.version ?? 0);
}
