import { field, shapeBits, shapeMask, writeInts } from "./effect-record.ts";

/*
 * An exploration spends most of its time in loops like those below. Each is a function of typed arrays and
 * numbers alone: V8 compiles array parameters that are never assigned to best (up to four times faster than
 * fields or captured variables). Each does one thing to a whole batch, so that the cache misses of neighbours
 * overlap. Constants are copied into each module of loops, because V8 folds a module's own constants into the
 * code and loads imported ones at each use.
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
    const first = i * width;
    // The fingerprint of the state itself stays in registers.
    let leastLo = rows[from + words]! ^ records[record + changeAt]!;
    let leastHi = rows[from + words + 1]! ^ records[record + changeAt + 1]!;
    for (let p = 2; p < width; p++) {
      prints[first + p] = rows[from + words + p]! ^ records[record + changeAt + p]!;
    }

    // Removes the old values of the components that the effect overwrites without reading them.
    const shape = records[record + shapeAt]!;
    let u = record + changeAt + width + intsPerWrite * (shape & writeCountMask);
    const endOfUnread = u + (shape >>> unreadCountShift);
    for (; u < endOfUnread; u++) {
      const component = records[u]!;
      const bits = rows[from + word[component]!]!;
      const id = (bits >>> shift[component]!) & fieldMask[component]!;
      const entry = hashAt[component]! + id * width;
      leastLo ^= hashes[entry]!;
      leastHi ^= hashes[entry + 1]!;
      for (let p = 2; p < width; p++) {
        prints[first + p]! ^= hashes[entry + p]!;
      }
    }

    prints[first] = leastLo;
    prints[first + 1] = leastHi;
    for (let p = 2; p < width; p += 2) {
      const h = prints[first + p + 1]!;
      if (h > leastHi || (h === leastHi && prints[first + p]! >= leastLo)) continue;
      leastLo = prints[first + p]!;
      leastHi = h;
    }
    // In the table, 0 marks a free slot.
    lo[i] = leastLo === 0 ? 1 : leastLo;
    hi[i] = leastHi === 0 ? 1 : leastHi;
  }
}

/** Makes the new states `begin` to `end` of `fresh`: copies the rows before and replays the effects. */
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
    let w = record + changeAt + width;
    const endOfWrites = w + intsPerWrite * (shape & writeCountMask);
    for (; w < endOfWrites; w += intsPerWrite) {
      const changed = row + records[w]!;
      out[changed] = (out[changed]! & records[w + 1]!) | records[w + 2]!;
    }
    row += words;
    const print = position * width;
    for (let p = 0; p < width; p++) out[row++] = prints[print + p]!;
  }
}
