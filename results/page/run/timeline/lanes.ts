import { nameOfProcess, nameOfClient, workerOf } from "../../../../model/history/index.ts";
import type { History } from "../history/history.ts";
import { kinds, type Kind } from "../../../columns/operation-table.ts";
import type { RunManifest } from "../../../store/manifest.ts";

/** What a row of the timeline stands for. */
export const groupings = ["process", "key", "server"] as const;
export type Grouping = (typeof groupings)[number];

/** Which operations are shown. An absent field matches everything. */
export interface Filter {
  readonly process?: string;
  readonly key?: string;
  readonly server?: string;
  readonly outcome?: OperationEnding;
}

/** How an operation ended. */
export const outcomes = ["ok", "fail", "info"] as const;
export type OperationEnding = (typeof outcomes)[number];

export function outcomeOf(kind: Kind): OperationEnding {
  return kind === "fail" || kind === "info" ? kind : "ok";
}

/**
 * Operations in rows, so that none covers another one in its row. The lists hold the operations row by row,
 * and within a row in the order of time: both their starts and their ends ascend there.
 */
export interface Lanes {
  readonly labels: readonly string[];
  /** Where each row begins in the lists below, and the end of the last one. */
  readonly begins: Int32Array;
  /** Rows of the operation table. */
  readonly operations: Int32Array;
  readonly start: Float64Array;
  readonly end: Float64Array;
  readonly kind: Uint8Array;
  /** The lane of each operation of the table; -1 if it is filtered out. */
  readonly laneOf: Int32Array;
}

/** The maximum number of rows for one key or server. Further concurrent operations overlap. */
const rowsOfGroupMax = 24;

/** `clients`: how many the run had; undefined for a history that somebody else recorded. */
export function arrangeLanes(
  history: History,
  grouping: Grouping,
  filter: Filter = {},
  clients?: number,
): Lanes {
  const { count, start, end } = history.operations;
  const passes = compileFilter(history, filter);
  const { groupOf, labels } = groupOperations(history, grouping, clients);
  const rowsOfGroups: { readonly freeAt: number[]; readonly lanes: number[] }[] = labels.map(() => ({
    freeAt: [],
    lanes: [],
  }));
  const laneOf = new Int32Array(count).fill(-1);
  // First the row within the group, then the lane, because groups have any number of rows.
  for (let operation = 0; operation < count; operation++) {
    if (!passes(operation)) continue;
    const { freeAt } = rowsOfGroups[groupOf(operation)]!;
    let row = 0;
    while (row < freeAt.length && freeAt[row]! > start[operation]!) row++;
    row = Math.min(row, rowsOfGroupMax - 1);
    freeAt[row] = Math.max(freeAt[row] ?? 0, end[operation]!);
    laneOf[operation] = row;
  }
  const shown: string[] = [];
  rowsOfGroups.forEach(({ freeAt, lanes }, group) =>
    freeAt.forEach((_, row) => lanes.push(shown.push(row === 0 ? labels[group]! : "") - 1)),
  );
  for (let operation = 0; operation < count; operation++) {
    const row = laneOf[operation]!;
    if (row !== -1) laneOf[operation] = rowsOfGroups[groupOf(operation)]!.lanes[row]!;
  }
  return { labels: shown, laneOf, ...sortByLane(history, laneOf, shown.length) };
}

/** Sorts the operations by lane; those of a lane keep their order. */
function sortByLane(history: History, laneOf: Int32Array, lanes: number): Omit<Lanes, "labels" | "laneOf"> {
  const { start, end, kind } = history.operations;
  const begins = new Int32Array(lanes + 1);
  for (const lane of laneOf) if (lane !== -1) begins[lane + 1]!++;
  for (let lane = 0; lane < lanes; lane++) begins[lane + 1]! += begins[lane]!;
  const next = begins.slice();
  const count = begins[lanes]!;
  const sorted = {
    operations: new Int32Array(count),
    start: new Float64Array(count),
    end: new Float64Array(count),
    kind: new Uint8Array(count),
  };
  for (let operation = 0; operation < laneOf.length; operation++) {
    const lane = laneOf[operation]!;
    if (lane === -1) continue;
    const at = next[lane]!++;
    sorted.operations[at] = operation;
    sorted.start[at] = start[operation]!;
    sorted.end[at] = end[operation]!;
    sorted.kind[at] = kind[operation]!;
  }
  return { begins, ...sorted };
}

function compileFilter(
  { operations, processes, keys, servers }: History,
  filter: Filter,
): (row: number) => boolean {
  const tests: ((row: number) => boolean)[] = [];
  const is = (
    column: Int32Array,
    names: { indexOf(text: string): number },
    wanted: string | undefined,
  ): void => {
    if (wanted === undefined) return;
    const number = names.indexOf(wanted);
    tests.push((row) => column[row] === number);
  };
  is(operations.process, processes, filter.process);
  is(operations.key, keys, filter.key);
  is(operations.server, servers, filter.server);
  if (filter.outcome !== undefined) {
    const passing = kinds.map((kind) => outcomeOf(kind) === filter.outcome);
    tests.push((row) => passing[operations.kind[row]!]!);
  }
  return (row) => tests.every((test) => test(row));
}

interface Groups {
  readonly labels: readonly string[];
  groupOf(operation: number): number;
}

function groupOperations(history: History, grouping: Grouping, clients: number | undefined): Groups {
  if (grouping !== "process") return groupByName(history, grouping);
  return clients === undefined && countSessions(history) > 0
    ? groupBySession(history)
    : groupByWorker(history, clients);
}

/**
 * The number of zabcheck's own clients; undefined for a checked file, and for the traffic of an application.
 */
export function countWorkers(manifest: RunManifest | undefined): number | undefined {
  return manifest?.spec["app"] === undefined ? manifest?.clients : undefined;
}

/** The number of sessions that invoked an operation. */
export function countSessions({ operations }: History): number {
  const sessions = new Set(operations.session);
  sessions.delete(noSession);
  return sessions.size;
}

const noSession = 0;

/**
 * One group for each session. In a capture, a process is not a client: each request takes any process number
 * that is free. Operations without a session come first, grouped by their process.
 */
function groupBySession({ operations, processes, sessions }: History): Groups {
  const { process, session } = operations;
  const labels = [
    ...Array.from({ length: processes.length }, (_, number) => clientName(processes.at(number), undefined)),
    ...Array.from({ length: sessions.length }, (_, number) => shortenSession(sessions.at(number))),
  ];
  return {
    labels,
    groupOf: (row) => (session[row] === noSession ? process[row]! : processes.length + session[row]!),
  };
}

/** "0x100…002a". A session id begins with the id of a server, and ends with a counter. */
function shortenSession(id: string): string {
  return id.replace(/^(.{5}).{2,}(.{4})$/, "$1…$2");
}

/** One group for each znode or server, in the order of their names. Operations without one come last. */
function groupByName({ operations, keys, servers }: History, grouping: "key" | "server"): Groups {
  const names = grouping === "key" ? keys : servers;
  const column = operations[grouping];
  const texts = Array.from({ length: names.length }, (_, number) => names.at(number));
  const order = texts
    .map((_, number) => number)
    .sort(
      (one, other) =>
        Number(texts[one] === "") - Number(texts[other] === "") || compare(texts[one]!, texts[other]!),
    );
  const groups = new Int32Array(texts.length);
  order.forEach((number, group) => (groups[number] = group));
  const none = grouping === "key" ? "no znode" : "no server";
  return {
    labels: order.map((number) => texts[number] || none),
    groupOf: (operation) => groups[column[operation]!]!,
  };
}

/**
 * One group for each worker. An operation with an unknown outcome ends its process, and the worker continues
 * under a new number (Jepsen's rule). If the number of clients is unknown, a process takes the row of any
 * that ended before it began.
 */
function groupByWorker({ operations, processes }: History, clients: number | undefined): Groups {
  const { count, process, start, end } = operations;
  const first = new Float64Array(processes.length).fill(-1);
  const last = new Float64Array(processes.length);
  const order: number[] = [];
  for (let operation = 0; operation < count; operation++) {
    const number = process[operation]!;
    if (first[number] === -1) {
      first[number] = start[operation]!;
      order.push(number);
    }
    last[number] = Math.max(last[number]!, end[operation]!);
  }
  const groups = new Int32Array(processes.length);
  const rows: { readonly name: string; readonly isNumber: boolean; until: number }[] = [];
  for (const number of order) {
    const own = processes.at(number);
    const isKnown = clients !== undefined && /^\d+$/.test(own);
    const name = isKnown ? String(workerOf(Number(own), clients) ?? "harness") : own;
    const isNumber = /^\d+$/.test(name);
    let row = rows.findIndex((each) =>
      isKnown ? each.name === name : isNumber && each.isNumber && each.until <= first[number]!,
    );
    if (row === -1) row = rows.push({ name, isNumber, until: 0 }) - 1;
    rows[row]!.until = last[number]!;
    groups[number] = row;
  }
  // The operations of a recipe, such as acquiring a lock, come before the requests.
  const isOfRecipe = (row: number): boolean => /^(client|program)-/.test(rows[row]!.name);
  const rank = (row: number): number => {
    if (isOfRecipe(row)) return 0;
    return rows[row]!.isNumber ? 1 : 2;
  };
  const suffix = rows.some((_, row) => isOfRecipe(row)) ? " requests" : "";
  const sorted = rows
    .map((_, row) => row)
    .sort((a, b) => rank(a) - rank(b) || compare(rows[a]!.name, rows[b]!.name));
  const places = new Int32Array(rows.length);
  sorted.forEach((row, place) => (places[row] = place));
  return {
    labels: sorted.map((row) =>
      rows[row]!.isNumber ? nameOfClient(rows[row]!.name) + suffix : nameOfProcess(rows[row]!.name),
    ),
    groupOf: (operation) => places[groups[process[operation]!]!]!,
  };
}

const collator = new Intl.Collator("en", { numeric: true });

function compare(one: string, other: string): number {
  return collator.compare(one, other);
}

/** The label of the row that shows a process: "c3". `clients` is undefined for a history without a run. */
export function clientName(process: number | string, clients: number | undefined, session = ""): string {
  if (!/^\d+$/.test(String(process))) return nameOfProcess(process);
  if (clients === undefined) return session === "" ? nameOfProcess(Number(process)) : shortenSession(session);
  const worker = workerOf(Number(process), clients);
  return worker === undefined ? "harness" : nameOfClient(worker);
}
