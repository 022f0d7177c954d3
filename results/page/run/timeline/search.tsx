import { useEffect, useMemo, useState } from "preact/hooks";
import type { History } from "../history/history.ts";
import { findCited, type Found } from "./cited.ts";

export interface Search {
  readonly text: string;
  /** Rows of the operation table, in order; undefined if there is no search, or no result yet. */
  readonly rows: Int32Array | undefined;
  /** The event whose number was asked for. */
  readonly event: Found["event"];
  /** 1 for each operation that was found. */
  readonly searchHits: Uint8Array | undefined;
  readonly error: unknown;
}

/** How the search for one text has ended. */
type Completion =
  | { readonly state: "found"; readonly text: string; readonly found: Found }
  | { readonly state: "failed"; readonly text: string; readonly error: unknown };

/** Searches a history (see `findCited`). "" means that there is no search. */
export function useSearch(history: History, text: string, clients: readonly string[] | undefined): Search {
  const [lastCompletion, setLastCompletion] = useState<Completion>();
  useEffect(() => {
    if (text === "") return undefined;
    let isObsolete = false;
    const complete = (completion: Completion): void => {
      if (!isObsolete) setLastCompletion(completion);
    };
    findCited(history, text, clients).then(
      (found) => complete({ state: "found", text, found }),
      (error: unknown) => complete({ state: "failed", text, error }),
    );
    return () => {
      isObsolete = true;
    };
  }, [history, text]);

  // The result for an earlier text does not count. That for an earlier state of a growing history does.
  const current = lastCompletion?.text === text ? lastCompletion : undefined;
  const { rows, event } = current?.state === "found" ? current.found : {};
  const error = current?.state === "failed" ? current.error : undefined;
  const searchHits = useMemo(() => {
    if (rows === undefined) return undefined;
    const flags = new Uint8Array(history.operations.count);
    for (const row of rows) flags[row] = 1;
    return flags;
  }, [history, rows]);
  return { text, rows, event, searchHits, error };
}
