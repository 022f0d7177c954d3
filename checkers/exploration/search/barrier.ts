import { word } from "../storage/shared-memory.ts";

/**
 * Waits until all workers have arrived. The last one runs `serial` while the others wait. With one worker
 * there is no waiting.
 */
export function awaitBarrier(control: Int32Array, workers: number, serial: () => void): void {
  const generation = Atomics.load(control, word.generation);
  if (Atomics.add(control, word.arrived, 1) + 1 === workers) {
    serial();
    Atomics.store(control, word.arrived, 0);
    Atomics.add(control, word.generation, 1);
    Atomics.notify(control, word.generation);
    return;
  }
  while (Atomics.load(control, word.generation) === generation) {
    Atomics.wait(control, word.generation, generation);
  }
}
