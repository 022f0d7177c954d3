import type { Event } from "../../../../model/history/index.ts";
import { parseZxid } from "../../../../model/zxid.ts";
import { noRow } from "../history/operations.ts";
import type { NameList } from "../history/history.ts";
import { parseCitedValues } from "../history/cited-values.ts";
import type { History } from "../history/history.ts";
import { clientName, shortenSession } from "./groups.ts";

/** What a search has found. */
export interface Found {
  /** Rows of the operation table, in order. */
  readonly rows: Int32Array;
  /** The event whose number or name was asked for. It need not belong to an operation. */
  readonly event: Event | undefined;
}

/**
 * Finds what a report cites, and otherwise any text in the requests and responses:
 *
 *     event 4421, lines 62-63     that event, and its operation
 *     c7, process 11              the operations of that client
 *     4421                        that event, and the text
 *     1:757, zxid 1:757           the responses with that zxid, and the text
 *     setData, setData /a "x"     those operations, and the text
 *     read -> 2                   the same, by their result
 *     NodeDataChanged             the first such event, which belongs to no operation
 */
export async function findCited(
  history: History,
  typed: string,
  clients: readonly string[] | undefined,
): Promise<Found> {
  const { operations } = history;
  const text = typed.trim();
  const [, unit, index] = /^(?:(event|line)s? )?(\d+)(?:-\d+)?$/i.exec(text) ?? [];
  const isEvent = unit !== undefined || index === text;
  const [event] = isEvent ? await history.eventsWith([Number(index)]) : [];
  const eventRow = event === undefined ? noRow : history.rowOf(event);

  const isOfClient = clientTest(history, text.toLowerCase().replace(/^client[ -]/, "c"), clients);
  // A name as short as "c7" is also a part of many session ids.
  const isName = unit !== undefined || isOfClient !== undefined;
  const withText = new Set(isName ? [] : await history.find(text));
  const zxid = parseZxid(text.replace(/^zxid /i, ""));
  const isOperation = await operationTest(history, text);

  const rows: number[] = [];
  for (let row = 0; row < operations.count; row++) {
    const isCited = row === eventRow || operations.zxid[row] === zxid || isOperation(row);
    if (isCited || isOfClient?.(row) === true || withText.has(row)) rows.push(row);
  }
  const isUnanswered = rows.length === 0 && !isEvent;
  return { rows: Int32Array.from(rows), event: isUnanswered ? await history.first(text) : event };
}

type RowTest = (row: number) => boolean;

/** Undefined if no client, process or session has this name. */
function clientTest(
  { operations, processes, sessions }: History,
  text: string,
  clients: readonly string[] | undefined,
): RowTest | undefined {
  const ofProcesses = numbersOf(processes, (name) =>
    [clientName(name, clients), clientName(name, undefined)].some((each) => each.toLowerCase() === text),
  );
  const ofSessions = numbersOf(sessions, (id) => [`session ${id}`, shortenSession(id)].includes(text));
  if (text === "" || ofProcesses.size + ofSessions.size === 0) return undefined;
  return (row) => ofProcesses.has(operations.process(row)) || ofSessions.has(operations.session(row));
}

async function operationTest(history: History, text: string): Promise<RowTest> {
  const { operations, functions, keys } = history;
  const [, name = "", rest = ""] = /^([^\s(]+)(.*)$/s.exec(text) ?? [];
  const f = functions.indexOf(name);
  if (f === -1) return () => false;
  // A path may have spaces, and needs no look into the file.
  const key = keys.indexOf(rest.trim());
  if (key !== -1 && rest.trim().startsWith("/"))
    return (row) => operations.f(row) === f && operations.key(row) === key;
  const sides = await Promise.all(
    parseCitedValues(name, rest).map(async (side) => new Set(await history.find(side))),
  );
  return (row) => operations.f(row) === f && sides.every((rows) => rows.has(row));
}

function numbersOf(names: NameList, matches: (name: string) => boolean): ReadonlySet<number> {
  return new Set(Array.from({ length: names.length }, (_, at) => at).filter((at) => matches(names.at(at))));
}
