import { EventTable, type OperationColumns, notCompleted } from "../../../../model/history/index.ts";
import type { ReadHistory } from "../../../columns/read-history.ts";

export { noName, notCompleted, unknownZxid } from "../../../../model/history/index.ts";

/** How an operation is coloured: by its kind if it succeeded, otherwise by how it ended. */
export const kinds = ["read", "write", "other", "fail", "info"] as const;
export type Kind = (typeof kinds)[number];

/** In place of an operation's row, if there is no such operation. */
export const noRow = -1;

const reads = /^(sync\+)?(get\w*|exists|read|list|members|check|multiRead)$/;
const others =
  /^(sync|ping|setWatches|addWatch|removeWatches|checkWatches|whoAmI|addAuth|closeSession|lead)$/;

/** The colour of a successful operation with this name. */
export function kindOf(f: string): Kind {
  return reads.test(f) ? "read" : others.test(f) ? "other" : "write";
}

export type ByRow = (row: number) => number;

/** The rows of an `OperationIndex`, with what their events have in the table. Times are in ns since `originNs`. */
export interface Operations extends Pick<OperationColumns, "invocation" | "completion" | "zxid"> {
  readonly table: EventTable;
  readonly count: number;
  readonly start: ByRow;
  /** For an unanswered operation, the end of the history. */
  readonly end: ByRow;
  /** Numbers of names. */
  readonly process: ByRow;
  readonly f: ByRow;
  readonly key: ByRow;
  readonly server: ByRow;
  readonly session: ByRow;
  /** A position in `kinds`. */
  readonly kind: ByRow;
  /** The index of the invocation in the history. */
  readonly index: ByRow;
}

export function operationsOf({ table: data, operations, originNs, spanNs }: ReadHistory): Operations {
  const table = EventTable.from(data);
  const { invocation, completion, zxid, key, server, session } = operations;
  const [fail, info] = [kinds.indexOf("fail"), kinds.indexOf("info")];
  const kindsOfOk = data.functions.map((f) => kinds.indexOf(kindOf(f)));
  return {
    invocation,
    completion,
    zxid,
    table,
    count: invocation.length,
    start: (row) => table.timeAt(invocation[row]!) - originNs,
    end: (row) => (completion[row] === notCompleted ? spanNs : table.timeAt(completion[row]!) - originNs),
    process: (row) => table.processIdAt(invocation[row]!),
    f: (row) => table.functionIdAt(invocation[row]!),
    key: (row) => key[row]!,
    server: (row) => server[row]!,
    session: (row) => session[row]!,
    kind(row) {
      const type = completion[row] === notCompleted ? "info" : table.typeAt(completion[row]!);
      return type === "ok" ? kindsOfOk[table.functionIdAt(invocation[row]!)]! : type === "fail" ? fail : info;
    },
    index: (row) => table.indexAt(invocation[row]!),
  };
}
