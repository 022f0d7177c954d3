/*
 * Histories of locks come from many tools, and have no common form. So each call is first taken apart into
 * *columns*, without a decision about what they mean:
 *
 *     acquire "a"                    value: "a"
 *     acquire [7 nil]                pair: 7
 *     acquire {lock: "l", ttl: 5}    :lock "l", :ttl 5
 */
import { type Event, type Json, isRecord, lockFunction } from "../../../../model/index.ts";
import type { PairedHistory } from "../operations.ts";
import { type Meaning, fieldNames, plainName } from "./field-names.ts";
import { isPair } from "./functions.ts";
import type { Field } from "./reading.ts";

export type Column = "value" | "pair" | "session" | Field;
export type Columns = { readonly [column in Column]?: Json };

/** A call on a lock, whatever became of it. */
export interface LockRequest {
  readonly position: number;
  readonly process: Event["process"];
  readonly f: string;
  readonly isAcquire: boolean;
  readonly asked: Columns;
  readonly answered: Columns;
  /** The response without a key around it; undefined unless there is one. */
  readonly result: Json | undefined;
  readonly hasFailed: boolean;
}

/** The most telling of these columns whose name has this meaning. */
export function columnFor(meaning: Meaning, columns: Iterable<Column>): Field | undefined {
  const fields = [...columns].filter((column): column is Field => column.startsWith(":"));
  for (const name of fieldNames[meaning]) {
    const field = fields.find((each) => plainName(each) === name);
    if (field !== undefined) return field;
  }
  return undefined;
}

/** The columns that any of these have. */
export function columnsIn(all: Iterable<Columns>): ReadonlySet<Column> {
  const columns = new Set<Column>();
  for (const each of all) for (const column in each) columns.add(column as Column);
  return columns;
}

const noColumns: Columns = {};

function columnsOf(value: Json | undefined): Columns {
  if (value === undefined || value === null) return noColumns;
  if (isPair(value)) return { ...columnsOf(value[1]), pair: value[0] };
  if (!isRecord(value)) return { value };
  const columns: { [column in Column]?: Json } = { ...columnsOf(value["value"]) };
  for (const name in value) if (name !== "value" && value[name] !== null) columns[`:${name}`] = value[name]!;
  return columns;
}

function withoutKey(result: Json | undefined): Json | undefined {
  if (isPair(result)) return withoutKey(result[1]);
  return isRecord(result) && "value" in result ? withoutKey(result["value"]) : result;
}

const requestsByHistory = new WeakMap<PairedHistory, readonly LockRequest[]>();

/** In call order. Each reading needs them, so they are kept with the history. */
export function lockRequestsOf(history: PairedHistory): readonly LockRequest[] {
  return requestsByHistory.getOrInsertComputed(history, () => {
    const { events } = history;
    const requests: LockRequest[] = [];
    for (const position of history.allInvocations()) {
      const f = events.functionAt(position);
      const action = lockFunction(f)?.action;
      if (action === undefined) continue;
      const session = history.sessionAt(position);
      const asked = columnsOf(events.valueAt(position));
      const result = history.resultAt(position);
      requests.push({
        position,
        process: events.processAt(position),
        f,
        isAcquire: action === "acquire",
        asked: session === undefined ? asked : { ...asked, session },
        answered: typeof result === "object" ? columnsOf(result) : noColumns,
        result: withoutKey(result),
        hasFailed: history.hasFailed(position),
      });
    }
    return requests;
  });
}

/** A response may be the first to name the owner. */
export function ownerIn(request: LockRequest, column: Column): Json | undefined {
  return request.asked[column] ?? (column === "value" ? leaseOf(request) : request.answered[column]);
}

/** The text that an acquire without a value is answered, unless it only says yes. */
export function leaseOf({ isAcquire, asked, result }: LockRequest): string | undefined {
  const isLease =
    isAcquire &&
    asked.value === undefined &&
    typeof result === "string" &&
    !/^:?(?:ok|yes|acquired|granted)$/i.test(result);
  return isLease ? result : undefined;
}

/** A `:token` that is no number only names a lease. */
export function fenceColumnOf(requests: readonly LockRequest[]): Field | undefined {
  const column = columnFor("fence", columnsIn(requests.map(({ answered }) => answered)));
  if (column !== ":token") return column;
  const isNumber = (token: Json): boolean =>
    typeof token === "number" || (typeof token === "string" && /^\d+$/.test(token));
  return requests.every(({ answered }) => isNumber(answered[column] ?? 0)) ? column : undefined;
}
