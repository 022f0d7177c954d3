import { fieldOrderOf, freeze, hashOf, type Hash, type Value } from "../../../model/specification/index.ts";
import { swappedFields, type FieldPair } from "./field-orders.ts";
import { IdTable } from "./id-table.ts";
import { readBody, writeBody } from "./value-bodies.ts";
import { ValueLog } from "./value-log.ts";

/** Learns what happens in a store. */
export interface StoreListener {
  /** Called with each new id, including those from other workers. */
  added(kind: number, id: number, hash: Hash): void;
  /** Called if a value is replaced by an equal one whose records have these fields in another order. */
  reordered(pairs: readonly FieldPair[]): void;
}

/**
 * Gives equal values of one kind the same small id, and one object in each worker (hash-consing). A kind is a
 * variable, or the instances of actions. Like states, values count as equal if their 64-bit hashes are.
 */
export class ValueStore {
  readonly #log: ValueLog;
  /**
   * By kind and id. A value from another worker is undefined until it is needed. `#places` has its position
   * in the log, through which workers exchange values.
   */
  readonly #values: Value[][];
  readonly #places: number[][];
  readonly #ids: IdTable[];
  /** One more kind, for atoms (values without parts, such as strings). The log refers to them by id. */
  readonly #atomKind: number;
  readonly #atomOf = (id: number): Value => this.value(this.#atomKind, id);
  readonly #atomId = (part: Value): number =>
    typeof part === "object" && part !== null ? -1 : this.id(this.#atomKind, part);
  readonly #listener: StoreListener;
  readonly #isShared: boolean;

  /** A store that is not shared only reads the log. */
  constructor(log: SharedArrayBuffer, kinds: number, isShared: boolean, listener: StoreListener) {
    this.#isShared = isShared;
    this.#log = new ValueLog(log, (kind, hash, place) => this.#add(kind, hash, place, undefined));
    this.#listener = listener;
    this.#atomKind = kinds;
    this.#values = Array.from({ length: kinds + 1 }, () => []);
    this.#places = this.#values.map(() => []);
    this.#ids = this.#values.map(() => new IdTable());
  }

  /** The memory that it takes besides the heap and the log. */
  get bytes(): number {
    return this.#ids.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The number of values of each kind, followed by the number of atoms. */
  get counts(): readonly number[] {
    return this.#values.map(({ length }) => length);
  }

  /** True if the log has hardly any room for more values. */
  get isFull(): boolean {
    return this.#log.isFull;
  }

  count(kind: number): number {
    return this.#values[kind]!.length;
  }

  /** The frozen value of an id; the same object each time. */
  value(kind: number, id: number): Value {
    const value = this.#values[kind]![id];
    if (value !== undefined) return value;
    const at = this.#places[kind]![id];
    // A value that is not in the log cannot be missing, so it is `undefined` itself.
    if (at === undefined) return undefined;
    const built = readBody(this.#log.ints, { at }, this.#atomOf);
    return (this.#values[kind]![id] = freeze(built));
  }

  /** The id of a value. A new value is frozen. Throws ModelError if it is not a valid value. */
  id(kind: number, value: Value): number {
    const hash = hashOf(value);
    const known = this.#ids[kind]!.find(hash);
    const id = known < 0 ? this.#append(kind, hash, freeze(value)) : known;
    // Equal records may differ in the order of their fields. The audit must know if such records were merged.
    const order = fieldOrderOf(value);
    if (order !== 0 && order !== fieldOrderOf(this.value(kind, id)))
      this.#listener.reordered(swappedFields(value, this.value(kind, id)));
    return id;
  }

  /** Reads the values that other workers have added. Call it before reading their rows. */
  catchUp(): void {
    this.#log.catchUp();
  }

  /** See `ValueLog.peek`. */
  peek(visit: Parameters<ValueLog["peek"]>[0]): void {
    this.#log.peek(visit);
  }

  #append(kind: number, hash: Hash, value: Value): number {
    if (!this.#isShared) return this.#add(kind, hash, -1, value);
    // As much as possible happens outside of the lock.
    const body = writeBody(value, this.#atomId);
    this.catchUp();
    const ids = this.#ids[kind]!;
    const place = this.#log.append(kind, hash, body, () => ids.find(hash) >= 0);
    return place < 0 ? ids.find(hash) : this.#add(kind, hash, place, value);
  }

  /** `place` is -1 for a value that is not in the log. */
  #add(kind: number, hash: Hash, place: number, value: Value): number {
    const id = this.#ids[kind]!.add(hash);
    this.#values[kind]!.push(value);
    if (place >= 0) this.#places[kind]!.push(place);
    if (kind !== this.#atomKind) this.#listener.added(kind, id, hash);
    return id;
  }
}
