import { nameOfNode } from "./events.ts";

/*
 * How a run numbers its processes. A *worker* is one of the run's clients, and `clients` is their count.
 * Worker w begins as process w. An unanswered request ends a process, so the worker then continues as a new
 * process, whose number is higher by `clients + 1`. With two clients:
 *
 *     worker 0      processes 0, 3, 6, ...
 *     worker 1      processes 1, 4, 7, ...
 *     the harness   processes 2, 5, 8, ..., and all from `firstFinalProcess` on
 */

/**
 * The first process number for the final reads through each server. No worker or successor of a worker has
 * it. Higher numbers also belong to the run itself.
 */
export function firstFinalProcess(clients: number): number {
  return (clients + 1) * 1_000_000;
}

/**
 * The worker of a run that a process belongs to; undefined for those of the harness, such as the final reads.
 */
export function workerOf(process: number, clients: number): number | undefined {
  const worker = process % (clients + 1);
  return worker < clients && process < firstFinalProcess(clients) ? worker : undefined;
}

/** The name of a worker's client in sentences and pictures: "c0", as in the models. */
export function nameOfClient(worker: number | string): string {
  return `c${worker}`;
}

/**
 * A process as sentences and pictures name it. The processes "client-0" and "program-0" of a history are both
 * "c0". A numbered process, which sends requests until one stays unanswered, is "process 7".
 */
export function nameOfProcess(process: number | string): string {
  return typeof process === "number"
    ? `process ${process}`
    : (nameOfNode(process) ??
        process.replace(/^(?:client|program)-(\d+)/, (_, worker: string) => nameOfClient(worker)));
}
