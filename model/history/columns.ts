export type Column = Uint8Array<ArrayBuffer> | Int32Array<ArrayBuffer> | Float64Array<ArrayBuffer>;

/** Copies of the columns with this many rows. Memory is taken only for rows that are written. */
export function resized<Columns extends Record<string, Column | undefined>>(
  columns: Columns,
  rows: number,
): Columns {
  const copy = { ...columns };
  for (const [name, column] of Object.entries(columns)) {
    const other = column && new (column.constructor as new (rows: number) => Column)(rows);
    other?.set(column!.subarray(0, rows));
    Object.assign(copy, { [name]: other });
  }
  return copy;
}

/** The next size of full columns. */
export const roomAfter = (rows: number): number => 16 + 4 * rows;

/** Numbers names from 0, in the order of their first use. */
export class Names<Name> {
  readonly all: Name[];
  readonly #ids: Map<Name, number>;

  constructor(...first: Name[]) {
    this.all = first;
    this.#ids = new Map(first.map((name, id) => [name, id]));
  }

  idOf(name: Name): number {
    let id = this.#ids.get(name);
    if (id === undefined) this.#ids.set(name, (id = this.all.push(name) - 1));
    return id;
  }
}

/** A column of values that are not numbers. Unlike one long array, it grows without being copied. */
export class Blocks<Value> {
  readonly #blocks: (Value[] | undefined)[] = [];

  at(row: number): Value | undefined {
    return this.#blocks[row >> 12]?.[row & 4095];
  }

  set(row: number, value: Value): void {
    (this.#blocks[row >> 12] ??= [])[row & 4095] = value;
  }
}
