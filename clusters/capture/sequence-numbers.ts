/* TCP numbers each byte of a stream. The numbers have 32 bits and wrap around (RFC 9293, section 3.4). */

/** The number of bytes from one sequence number to another. It is negative if `to` comes first. */
export function signedDistance(from: number, to: number): number {
  return (to - from) | 0;
}

/** The sequence number that comes this many bytes later. */
export function advance(sequence: number, bytes: number): number {
  return (sequence + bytes) >>> 0;
}

/** The sequence numbers from `from` forwards to `to`, including both. */
export interface SequenceRange {
  readonly from: number;
  readonly to: number;
}

export function isInRange(sequence: number, { from, to }: SequenceRange): boolean {
  const offsetOf = (number: number): number => (number - from) >>> 0;
  return offsetOf(sequence) <= offsetOf(to);
}
