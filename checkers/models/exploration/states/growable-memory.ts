/**
 * Memory that workers share and that grows in place. Address space is reserved once, and pages are committed
 * as needed. Typed arrays on it have a fixed length, because V8 optimises those as well as ordinary arrays;
 * it does not optimise arrays that grow with their buffer.
 */

/** Positions in tables and numbers of states are stored as Int32s and must stay below this. */
export const int32Max: number = 2 ** 31;

/** The address space that a buffer reserves at most. Every position in it, counted in ints, is an Int32. */
export const bufferBytesMax: number = 2 ** 32;

/** A shared buffer that can grow to `bytesMax` (at most `bufferBytesMax`). */
export function growable(bytes: number, bytesMax: number): SharedArrayBuffer {
  return new SharedArrayBuffer(bytes, { maxByteLength: Math.max(bytes, Math.min(bytesMax, bufferBytesMax)) });
}

/**
 * Makes a buffer at least `bytes` long. Returns false if that is impossible. Several threads may call it at
 * the same time.
 */
export function growTo(buffer: SharedArrayBuffer, bytes: number): boolean {
  if (bytes > buffer.maxByteLength) return false;
  while (buffer.byteLength < bytes) {
    try {
      buffer.grow(bytes);
    } catch (error) {
      // It is no error if another thread has meanwhile grown the buffer further.
      if (buffer.byteLength < bytes) {
        if (error instanceof RangeError) return false;
        throw error;
      }
    }
  }
  return true;
}

/** The states of a lock's word (Drepper, "Futexes Are Tricky", 2011). */
const unlocked = 0;
const locked = 1;
const contended = 2;
/** Most sections are so short that trying again is cheaper than sleeping. */
const spinsMax = 200;

/** Enters a critical section that one word guards; 0 means free. Keep the section short. */
export function lock(words: Int32Array, index: number): void {
  for (let spin = 0; spin < spinsMax; spin++) {
    if (Atomics.compareExchange(words, index, unlocked, locked) === unlocked) return;
  }
  while (Atomics.exchange(words, index, contended) !== unlocked) Atomics.wait(words, index, contended);
}

export function unlock(words: Int32Array, index: number): void {
  if (Atomics.exchange(words, index, unlocked) === contended) Atomics.notify(words, index, 1);
}

/**
 * Returns the array if it is long enough, or else a copy that is about four times as long. Unwritten pages
 * take no memory, so growing in large steps wastes nothing and saves copying.
 */
export function withRoom(array: Int32Array, length: number): Int32Array {
  if (length <= array.length) return array;
  const longer = new Int32Array(Math.max(length, Math.min(4 * array.length, int32Max)));
  longer.set(array);
  return longer;
}
