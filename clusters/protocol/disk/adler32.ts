export const adlerModulus = 65_521;
/** The number of bytes that can be added before the sums exceed 32 bits (zlib's NMAX). */
const blockBytes = 5_552;

/**
 * Adler-32 (RFC 1950, 8.2) of the bytes, continuing from `start`: the checksum of ZooKeeper's
 * logs and snapshots.
 */
export function adler32(bytes: Uint8Array, start = 1): number {
  let a = start & 0xffff;
  let b = start >>> 16;
  for (let at = 0; at < bytes.length;) {
    const end = Math.min(at + blockBytes, bytes.length);
    for (; at < end; at += 1) {
      a += bytes[at]!;
      b += a;
    }
    a %= adlerModulus;
    b %= adlerModulus;
  }
  return b * 65_536 + a;
}
