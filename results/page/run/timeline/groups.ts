/*
 * Groups the operations of a timeline by client, znode or server. lanes.ts gives each group its rows.
 *
 * An operation is an index into the columns of `history.operations`. Those hold numbers that stand for texts:
 * the process of operation 7 has the name `history.processes.at(history.operations.process(7))`. That name
 * may itself be a number, such as "12", for a process that sends requests.
 */
import { type Event, nameOfProcess, nameOfClient, workerOf } from "../../../../model/history/index.ts";
import { fieldsOf } from "../../../../model/index.ts";
import { clientsOf } from "../../../store/clients.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import type { History } from "../history/history.ts";
import { noName } from "../history/operations.ts";

/** What a row of the timeline stands for. */
export const groupings = ["process", "key", "server"] as const;
export type Grouping = (typeof groupings)[number];

interface Groups {
  /** From top to bottom. */
  readonly labels: readonly string[];
  /** A position in `labels`. */
  groupOf(operation: number): number;
}

const { compare } = new Intl.Collator("en", { numeric: true });

/**
 * `clients` has the names of the run's clients. It is undefined for a history from another tool. In such a
 * history, the processes of the operations `inView` get groups of their own.
 */
export function groupOperations(
  history: History,
  grouping: Grouping,
  clients: readonly string[] | undefined,
  inView: readonly number[] = [],
): Groups {
  if (grouping !== "process") return groupByName(history, grouping);
  return clients === undefined && countSessions(history) > 0
    ? groupBySession(history)
    : groupByWorker(history, clients, inView);
}

/** Our own clients, or the user's nodes; undefined for a checked file, and for the traffic of a whole application. */
export function namesOfWorkers(manifest: RunManifest | undefined): readonly string[] | undefined {
  if (manifest === undefined) return undefined;
  const clients = clientsOf(manifest.spec);
  if (clients.has("names")) return clients.nodes;
  return clients.has("relay")
    ? undefined
    : Array.from({ length: manifest.clients }, (_, worker) => nameOfClient(worker));
}

/** The number of sessions that invoked an operation. */
export function countSessions({ operations }: History): number {
  const sessions = new Set(operations.invocation.keys().map(operations.session));
  sessions.delete(noName);
  return sessions.size;
}

/** The label of the row that shows a process: "c3". `clients` is undefined for a history without a run. */
export function clientName(
  process: number | string,
  clients: readonly string[] | undefined,
  session = "",
): string {
  if (!isNumber(String(process))) return nameOfProcess(process);
  if (clients === undefined) return session === "" ? nameOfProcess(Number(process)) : shortenSession(session);
  const worker = workerOf(Number(process), clients.length);
  return worker === undefined ? "harness" : clients[worker]!;
}

/** The client that an event is about. An event of a watch or a session names its process in its value. */
export function clientOfEvent(
  { process, session, value }: Event,
  clients: readonly string[] | undefined,
): string {
  const named = process === "watches" || process === "sessions" ? fieldsOf(value)["process"] : undefined;
  return clientName(typeof named === "number" ? named : process, clients, session);
}

/**
 * One group for each session. In a capture, a process is not a client: each request takes any process number
 * that is free. Operations without a session come first, grouped by their process.
 */
function groupBySession({ operations, processes, sessions }: History): Groups {
  const { process, session } = operations;
  // The groups of the sessions follow those of all processes. A group without operations gets no row.
  const labels = [
    ...Array.from({ length: processes.length }, (_, number) => clientName(processes.at(number), undefined)),
    ...Array.from({ length: sessions.length }, (_, number) => shortenSession(sessions.at(number))),
  ];
  return {
    labels,
    groupOf: (row) => (session(row) === noName ? process(row) : processes.length + session(row)),
  };
}

/** "0x100…002a". A session id begins with the id of a server, and ends with a counter. */
export function shortenSession(id: string): string {
  return id.replace(/^(.{5}).{2,}(.{4})$/, "$1…$2");
}

/** One group for each znode or server, in the order of their names. Operations without one come last. */
function groupByName({ operations, keys, servers }: History, grouping: "key" | "server"): Groups {
  const names = grouping === "key" ? keys : servers;
  const column = operations[grouping];
  const entries = Array.from({ length: names.length }, (_, number) => ({ number, text: names.at(number) }));
  const named = entries.filter(({ text }) => text !== "").sort((a, b) => compare(a.text, b.text));
  const sorted = [...named, ...entries.filter(({ text }) => text === "")];
  const groupOfName = new Int32Array(names.length);
  for (const [group, { number }] of sorted.entries()) groupOfName[number] = group;
  const none = grouping === "key" ? "no znode" : "no server";
  return {
    labels: sorted.map(({ text }) => text || none),
    groupOf: (operation) => groupOfName[column(operation)]!,
  };
}

/**
 * Processes that follow each other. An operation with an unknown outcome ends its process, and the worker
 * continues under a new number (Jepsen's rule).
 */
interface Worker {
  readonly name: string;
  /** Numbers in `History.processes`. */
  readonly processes: number[];
}

const namedProcessesMax = 3;

/** One group for each worker. The operations of a recipe, such as acquiring a lock, come before requests. */
function groupByWorker(
  history: History,
  clients: readonly string[] | undefined,
  inView: readonly number[],
): Groups {
  const isOfRecipe = ({ name }: Worker): boolean => /^(client|program)-/.test(name);
  const rank = (worker: Worker): number => {
    if (isOfRecipe(worker)) return 0;
    return isNumber(worker.name) ? 1 : 2;
  };
  const workers =
    clients === undefined ? shareLanes(history, inView) : findWorkersOfRun(history, clients.length);
  workers.sort((a, b) => rank(a) - rank(b) || compare(a.name, b.name));
  const groupOfProcess = new Int32Array(history.processes.length);
  for (const [group, { processes }] of workers.entries())
    for (const process of processes) groupOfProcess[process] = group;
  // With a recipe, each client has two groups: "c1" for the recipe's operations, and "c1 requests".
  const suffix = workers.some(isOfRecipe) ? " requests" : "";
  const labelOf = ({ name, processes }: Worker): string => {
    if (!isNumber(name)) return nameOfProcess(name);
    if (clients !== undefined) return clients[Number(name)] + suffix;
    // Such a history does not say which processes are one client, and its verdicts name processes.
    const names = processes.slice(0, namedProcessesMax).map((process) => history.processes.at(process));
    if (processes.length > namedProcessesMax) names.push("…");
    return `${names.length === 1 ? "process" : "processes"} ${names.join(", ")}`;
  };
  return {
    labels: workers.map(labelOf),
    groupOf: (operation) => groupOfProcess[history.operations.process(operation)]!,
  };
}

/**
 * In a run, the number of a process tells its worker. A numbered process of no worker is the harness's own. A
 * process with a name such as "client-1" is a worker of its own.
 */
function findWorkersOfRun(history: History, clients: number): Worker[] {
  const workers: Worker[] = [];
  for (const process of lifetimesOf(history).keys()) {
    const processName = history.processes.at(process);
    if (!isNumber(processName)) {
      workers.push({ name: processName, processes: [process] });
      continue;
    }
    const name = String(workerOf(Number(processName), clients) ?? "harness");
    const worker = workers.find((each) => each.name === name);
    if (worker === undefined) workers.push({ name, processes: [process] });
    else worker.processes.push(process);
  }
  return workers;
}

/**
 * Without the number of clients, a numbered process continues the first numbered worker that is idle by then.
 * That only saves lanes. A worker has the name of its first process.
 */
function shareLanes(history: History, inView: readonly number[]): Worker[] {
  const alone = new Set(inView.map((row) => history.operations.process(row)));
  const workers: (Worker & { busyUntil: number })[] = [];
  for (const [process, { from, to }] of lifetimesOf(history)) {
    const name = history.processes.at(process);
    const idleWorker =
      isNumber(name) && !alone.has(process)
        ? workers.find((worker) => isNumber(worker.name) && worker.busyUntil <= from)
        : undefined;
    if (idleWorker === undefined) {
      workers.push({ name, processes: [process], busyUntil: alone.has(process) ? Infinity : to });
    } else {
      idleWorker.processes.push(process);
      idleWorker.busyUntil = to;
    }
  }
  return workers;
}

/** For each process, the period of its operations. The processes are in the order of their starts. */
function lifetimesOf({ operations }: History): ReadonlyMap<number, { from: number; to: number }> {
  const { count, process, start, end } = operations;
  const lifetimes = new Map<number, { from: number; to: number }>();
  for (let row = 0; row < count; row++) {
    const lifetime = lifetimes.get(process(row));
    if (lifetime === undefined) lifetimes.set(process(row), { from: start(row), to: end(row) });
    else lifetime.to = Math.max(lifetime.to, end(row));
  }
  return lifetimes;
}

/** Whether a process or a worker has a number as its name, which means that it sends requests. */
function isNumber(name: string): boolean {
  return /^\d+$/.test(name);
}
