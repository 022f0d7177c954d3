import { useEffect, useState } from "preact/hooks";
import { columnFile, decodeColumns } from "../../../columns/column-file.ts";
import type { ReadHistory } from "../../../columns/read-history.ts";
import type { Numbering } from "../../../text/numbering.ts";
import type { Listing } from "../../common/data.ts";
import { store } from "../../common/store.ts";
import { withoutOverlap } from "../../common/without-overlap.ts";
import { HistoryInWorker } from "./history-file.ts";
import { History } from "./history.ts";
import { Scale } from "./scale.ts";

export type OpenedHistory =
  | { readonly state: "reading"; readonly bytes: number }
  | { readonly state: "open"; readonly history: History }
  | { readonly state: "failed"; readonly error: unknown };

/** Reads a run's history in a worker. During the run, it keeps reading as the file grows. */
export function useRunHistory(listing: Listing, numbering?: Numbering): OpenedHistory {
  const { id, state } = listing.entry;
  const isGrowing = state === "going on";
  const [opened, setOpened] = useState<OpenedHistory>({ state: "reading", bytes: 0 });
  useEffect(() => {
    let isStopped = false;
    const file = new HistoryInWorker(
      () => store.url(id, "history.jsonl"),
      (bytes) => setOpened((before) => (before.state === "reading" ? { state: "reading", bytes } : before)),
    );
    const read = withoutOverlap(async () => {
      if (isStopped) return;
      try {
        const columns = isGrowing ? undefined : await readColumns(listing);
        const history = new History(columns ?? (await file.read(isGrowing)), file, new Scale(numbering));
        if (!isStopped) setOpened({ state: "open", history });
      } catch (error) {
        if (!isStopped) setOpened({ state: "failed", error });
      }
    });
    void read();
    const unfollow = isGrowing ? store.follow(id, () => void read()) : undefined;
    return () => {
      isStopped = true;
      unfollow?.();
      file.close();
    };
  }, [id, isGrowing]);
  return opened;
}

/** The columns that were stored with the run's report; undefined if there are none that fit the history. */
async function readColumns({ entry, files }: Listing): Promise<ReadHistory | undefined> {
  const history = files.find(({ path }) => path === "history.jsonl");
  if (history === undefined || !files.some(({ path }) => path === columnFile)) return undefined;
  const { buffer } = await store.tail(entry.id, columnFile, 0);
  return decodeColumns(buffer, history.bytes);
}
