/**
 * The first number of a process that reads through each server in the end; no worker and none of its successors has it. The
 * numbers above are the run's own, too.
 */
export function firstFinalProcess(clients: number): number {
  return (clients + 1) * 1_000_000;
}

/** The worker of a run that a process belongs to; undefined for those of the harness, such as the final reads. */
export function workerOf(process: number, clients: number): number | undefined {
  const worker = process % (clients + 1);
  return worker < clients && process < firstFinalProcess(clients) ? worker : undefined;
}

/** The process whose events are the faults of a run. */
export const faultsProcess = "faults";
