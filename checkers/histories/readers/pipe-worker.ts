import { Socket } from "node:net";
import { parentPort, workerData } from "node:worker_threads";

/*
 * Empties a pipe while the main thread is busy, because tcpdump drops packets when its pipe is full. It sends
 * each chunk, and null at the end. It gets the size of each chunk that was used, and null to end early.
 */

const { descriptor, waitingBytesMax } = workerData as { descriptor: number; waitingBytesMax: number };
const port = parentPort!;
const pipe = new Socket({ fd: descriptor, writable: false });
let waitingBytes = 0;

pipe.on("data", (chunk: Buffer) => {
  waitingBytes += chunk.length;
  if (waitingBytes > waitingBytesMax) pipe.pause();
  port.postMessage(chunk);
});
pipe.on("close", (hasFailed) => hasFailed || port.postMessage(null));
port.on("message", (usedBytes: number | null) => {
  if (usedBytes === null) return void pipe.destroy();
  waitingBytes -= usedBytes;
  if (waitingBytes <= waitingBytesMax) pipe.resume();
});
