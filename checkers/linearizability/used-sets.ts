/**
 * Multisets of unanswered operations that a configuration has used, interned to integers; 0 is the empty one.
 * A configuration that used a subset can do whatever one that used more can, so it dominates that one.
 */
export class UsedSets {
  /** By multiset: its members, in ascending order. */
  readonly #members: Int32Array[] = [new Int32Array(0)];
  /** By multiset: a 32-bit Bloom filter of its members, which refutes most subset tests at once. */
  readonly #signatures: number[] = [0];
  readonly #ids: Map<string, number> = new Map([["", 0]]);
  /** By multiset, then by member: the result of `add`. */
  readonly #added: Map<number, number>[] = [new Map()];

  size(id: number): number {
    return this.#members[id]!.length;
  }

  count(id: number, member: number): number {
    if ((this.#signatures[id]! & (1 << (member & 31))) === 0) return 0;
    let count = 0;
    for (const other of this.#members[id]!) if (other === member) count++;
    return count;
  }

  add(id: number, member: number): number {
    const added = this.#added[id]!;
    const known = added.get(member);
    if (known !== undefined) return known;
    const before = this.#members[id]!;
    const members = new Int32Array(before.length + 1);
    members.set(before);
    members[before.length] = member;
    members.sort();
    const key = members.join();
    let larger = this.#ids.get(key);
    if (larger === undefined) {
      larger = this.#members.length;
      this.#ids.set(key, larger);
      this.#members.push(members);
      this.#signatures.push(this.#signatures[id]! | (1 << (member & 31)));
      this.#added.push(new Map());
    }
    added.set(member, larger);
    return larger;
  }

  /** True if `b` contains every member of `a` at least as often. */
  isSubset(a: number, b: number): boolean {
    if (a === b || a === 0) return true;
    if ((this.#signatures[a]! & ~this.#signatures[b]!) !== 0) return false;
    const small = this.#members[a]!;
    const large = this.#members[b]!;
    // Equal multisets have the same id, so only a proper subset is left.
    if (small.length >= large.length) return false;
    let at = 0;
    for (let i = 0; i < large.length && at < small.length; i++) {
      if (large[i] === small[at]) at++;
      else if (large[i]! > small[at]!) return false;
    }
    return at === small.length;
  }
}
