import { useEffect, useMemo, useState } from "preact/hooks";
import type { History } from "../history/history.ts";

export interface Search {
  readonly text: string;
  /** Rows of the operation table, in order; undefined if there is no search, or no result yet. */
  readonly rows: Int32Array | undefined;
  /** 1 for each operation that was found. */
  readonly searchHits: Uint8Array | undefined;
  readonly error: unknown;
}

/** Searches the requests and responses of a history for a text. */
export function useFound(history: History, text: string): Search {
  const [result, setResult] = useState<{
    readonly text: string;
    readonly rows?: Int32Array;
    readonly error?: unknown;
  }>();
  useEffect(() => {
    if (text === "") return undefined;
    let isOver = false;
    history.file.find(text, history.operations).then(
      (rows) => isOver || setResult({ text, rows }),
      (error: unknown) => isOver || setResult({ text, error }),
    );
    return () => {
      isOver = true;
    };
  }, [history, text]);
  const rows = text !== "" && result?.text === text ? result.rows : undefined;
  const searchHits = useMemo(() => {
    if (rows === undefined) return undefined;
    const flags = new Uint8Array(history.operations.count);
    for (const row of rows) flags[row] = 1;
    return flags;
  }, [history, rows]);
  return { text, rows, searchHits, error: result?.text === text ? result.error : undefined };
}
