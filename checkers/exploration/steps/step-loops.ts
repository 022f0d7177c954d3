import { field, shapeBits, shapeMask, writeInts } from "./effect-record.ts";

/*
 * An exploration spends most of its time in loops like those below. Each is a function of typed arrays and
 * numbers alone: V8 compiles array parameters that are never assigned to best (up to four times faster than
 * fields or captured variables). Each does one thing to a whole batch, so that the cache misses of neighbours
 * overlap. Constants are copied into each module of loops, because V8 folds a module's own constants into the
 * code and loads imported ones at each use.
 *
 * The loops use the same names for the same data:
 *
 *   rows      states, one after the other: `words` ints of packed components, then `width` ints of
 *             fingerprints
 *   width     two ints, [lo, hi], for each permutation of the symmetry
 *   records   the records of all effects (effect-record.ts)
 *   effects   for each step of the batch, where its record begins in `records`
 *   offsets   for each step, where the state before it begins in `rows`
 *   prints    for each step, the `width` ints of its successor's fingerprints
 *   fresh     the positions in the batch of the steps that have led to new states
 */
const shapeAt: number = field.shape;
const changeAt: number = field.change;
const unreadCountShift: number = shapeBits;
const writeCountMask: number = shapeMask;
const intsPerWrite: number = writeInts;

/**
 * Computes the fingerprints of `count` successors without making the successors. All fingerprints go into
 * `prints`, `width` ints for each successor; the smallest of each orbit goes into `lo` and `hi`.
 *
 * The high half decides which one is smallest. The low half determines the place in the table and must stay
 * evenly distributed.
 *
 * A fingerprint is the XOR of one hash for each component. `word`, `shift` and `fieldMask` say where a row
 * has the id of each component's value. The hashes of that value begin at
 * `hashes[hashAt[component] + id * width]`.
 */
export function fingerprintSuccessors(
  rows: Int32Array,
  words: number,
  effects: Int32Array,
  offsets: Int32Array,
  count: number,
  records: Int32Array,
  hashes: Int32Array,
  hashAt: Int32Array,
  word: Int32Array,
  shift: Int32Array,
  fieldMask: Int32Array,
  width: number,
  prints: Int32Array,
  lo: Int32Array,
  hi: Int32Array,
): void {
  for (let i = 0; i < count; i++) {
    const record = effects[i]!;
    const from = offsets[i]!;
    const printAt = i * width;
    // The fingerprint of the state itself stays in registers.
    let leastLo = rows[from + words]! ^ records[record + changeAt]!;
    let leastHi = rows[from + words + 1]! ^ records[record + changeAt + 1]!;
    for (let p = 2; p < width; p++) {
      prints[printAt + p] = rows[from + words + p]! ^ records[record + changeAt + p]!;
    }

    // Removes the old values of the components that the effect overwrites without reading them.
    const shape = records[record + shapeAt]!;
    let unreadAt = record + changeAt + width + intsPerWrite * (shape & writeCountMask);
    const endOfUnread = unreadAt + (shape >>> unreadCountShift);
    for (; unreadAt < endOfUnread; unreadAt++) {
      const component = records[unreadAt]!;
      const bits = rows[from + word[component]!]!;
      const id = (bits >>> shift[component]!) & fieldMask[component]!;
      const entry = hashAt[component]! + id * width;
      leastLo ^= hashes[entry]!;
      leastHi ^= hashes[entry + 1]!;
      for (let p = 2; p < width; p++) {
        prints[printAt + p]! ^= hashes[entry + p]!;
      }
    }

    prints[printAt] = leastLo;
    prints[printAt + 1] = leastHi;
    for (let p = 2; p < width; p += 2) {
      const permutedHi = prints[printAt + p + 1]!;
      if (permutedHi > leastHi || (permutedHi === leastHi && prints[printAt + p]! >= leastLo)) continue;
      leastLo = prints[printAt + p]!;
      leastHi = permutedHi;
    }
    // In the table, 0 marks a free slot.
    lo[i] = leastLo === 0 ? 1 : leastLo;
    hi[i] = leastHi === 0 ? 1 : leastHi;
  }
}

/**
 * Makes the new states `begin` to `end` of `fresh`: copies the rows before and replays the effects. The new
 * rows go into `out`, from the offset `to` on.
 */
export function appendSuccessors(
  rows: Int32Array,
  words: number,
  width: number,
  effects: Int32Array,
  offsets: Int32Array,
  fresh: Int32Array,
  begin: number,
  end: number,
  out: Int32Array,
  to: number,
  records: Int32Array,
  prints: Int32Array,
): void {
  let row = to;
  for (let f = begin; f < end; f++) {
    const position = fresh[f]!;
    const record = effects[position]!;
    const from = offsets[position]!;
    for (let k = 0; k < words; k++) out[row + k] = rows[from + k]!;
    const shape = records[record + shapeAt]!;
    let writeAt = record + changeAt + width;
    const endOfWrites = writeAt + intsPerWrite * (shape & writeCountMask);
    for (; writeAt < endOfWrites; writeAt += intsPerWrite) {
      const changed = row + records[writeAt]!;
      const keptBits = records[writeAt + 1]!;
      const newBits = records[writeAt + 2]!;
      out[changed] = (out[changed]! & keptBits) | newBits;
    }
    row += words;
    const print = position * width;
    for (let p = 0; p < width; p++) out[row++] = prints[print + p]!;
  }
}
