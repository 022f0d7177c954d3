/*
 * ZooKeeper uses signed 32-bit counters for the creates below a node, its data version and its ACL version.
 * After 2147483647 comes -2147483648. A counter can therefore reach -1, which is also the version that
 * matches any version. 3.10 and later skip it; earlier releases have the defect ZOOKEEPER-4743.
 *
 * Releases differ in what the number of a sequential node becomes. Up to 3.5 it wraps like the other
 * counters, as ZooKeeper's documentation says. From 3.6.0 on it stays at 2147483647 (`DataTree.createNode`
 * never lowers the count, ZOOKEEPER-3249), so that the next sequential node gets the same number again, or
 * the client gets NodeExists. That is the defect stuck-sequence, and the model does not follow it.
 */

/** The greatest number that a sequential node can have. */
export const countMax: number = 2 ** 31 - 1;

/** How far a counter went from one value to another. Negative if the second value is the earlier one. */
export function countFrom(earlier: number, later: number): number {
  return (later - earlier) | 0;
}
