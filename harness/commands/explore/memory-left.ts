import { InputError } from "../../../model/index.ts";

/** The minimum memory for a useful exploration. */
const leastBytes = 2 ** 26;

/**
 * The exploration's share of the memory limit for the whole process. Throws InputError if Node, this program
 * and the model leave too little.
 */
export function memoryLeft(processBytes: number): number {
  const { rss, heapUsed } = process.memoryUsage();
  // The engine counts the heap itself.
  const leftBytes = processBytes - (rss - heapUsed);
  if (leftBytes >= leastBytes + heapUsed) return leftBytes;
  const neededMiB = Math.ceil((rss + leastBytes) / 2 ** 20 / 50) * 50;
  throw new InputError(
    `--memory ${Math.round(processBytes / 2 ** 20)}m: Node and the model already take ${Math.round(rss / 2 ** 20)} MiB`,
    `expected at least ${neededMiB}m`,
  );
}
