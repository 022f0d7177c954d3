import type { Event } from "../../../../model/history/index.ts";
import { formatZxid, parseZxid, type Zxid } from "../../../../model/zxid.ts";
import { setParameters } from "../../common/route.ts";
import type { History } from "./history.ts";
import { firstResponseTime, newestZxidAt } from "./zxid-times.ts";
import { noRow, notCompleted } from "./operations.ts";

/*
 * The page of a run has one selected moment. The timeline and the server logs need it as a time, and the
 * znodes need it as a zxid. The clients' responses have both, so they convert one into the other.
 *
 * The address stores the moment in the form in which the reader selected it: an operation (`event=620`), a
 * transaction (`zxid=1:250`) or a time in seconds (`at=2.5`). Selecting one form removes the other two.
 */

/** The moment that all panes of a run show. */
export interface Moment {
  readonly kind: "operation" | "zxid" | "time" | "violation" | "end";
  /** Since the start of the run. */
  readonly timeNs: number;
  /** Undefined at the end of the run, where each transaction log has its own last zxid. */
  readonly zxid: Zxid | undefined;
  /** The znode of the selected operation or of the violation. */
  readonly path?: string;
}

/** When a violation happened, and the event that shows it. */
interface ViolationTime {
  readonly timeNs: number;
  readonly event?: Event;
}

/** The moment in the address. The default is the violation, or the end of a run without one. */
export function readMoment(parameters: URLSearchParams, history: History, violation?: ViolationTime): Moment {
  const { operations, read } = history;
  const atTime = (kind: Moment["kind"], timeNs: number, row = noRow): Moment => {
    const hasOwnZxid = row !== noRow && operations.zxid[row]! > 0;
    const zxid = hasOwnZxid ? operations.zxid[row]! : newestZxidAt(operations, timeNs);
    return { kind, timeNs, zxid, path: row === noRow ? "" : history.keys.at(operations.key(row)) };
  };

  const row = selectedRow(parameters, history);
  if (row !== noRow) return atTime("operation", timeOfOperation(history, row), row);

  const zxid = parseZxid(parameters.get("zxid") ?? "");
  if (!Number.isNaN(zxid))
    return { kind: "zxid", timeNs: firstResponseTime(operations, zxid) ?? read.spanNs, zxid };

  const seconds = Number.parseFloat(parameters.get("at") ?? "");
  if (Number.isFinite(seconds)) return atTime("time", Math.round(seconds * 1e9));

  if (violation === undefined) return { kind: "end", timeNs: read.spanNs, zxid: undefined };
  return atTime("violation", violation.timeNs, violation.event && history.rowOf(violation.event));
}

/** The row of the selected operation; `noRow` if none is selected. */
export function selectedRow(parameters: URLSearchParams, history: History): number {
  return history.rowInvokedAt(Number(parameters.get("event") ?? Number.NaN));
}

/** The time of the completion, or of the invocation if the operation never completed. */
export function timeOfOperation({ operations }: History, row: number): number {
  return operations.completion[row] === notCompleted ? operations.start(row) : operations.end(row);
}

const noSelection = { event: undefined, zxid: undefined, at: undefined };

/** Selects the operation in this row of the history. */
export function selectOperation(history: History, row: number, { asNewPage = false } = {}): void {
  setParameters({ ...noSelection, event: history.operations.index(row) }, { asNewPage });
}

/** Selects the moment at which a client first saw this transaction. */
export function selectZxid(zxid: Zxid): void {
  setParameters({ ...noSelection, zxid: formatZxid(zxid) });
}

/** Selects a time since the start of the run. */
export function selectTime(timeNs: number): void {
  setParameters({ ...noSelection, at: Math.round(timeNs) / 1e9 });
}

/** Returns to the default moment. */
export function clearSelection(): void {
  setParameters(noSelection);
}
