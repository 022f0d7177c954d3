import { useEffect, useState } from "preact/hooks";
import { type Event, HistoryDecoder } from "../../../model/history/index.ts";
import { store } from "./store.ts";
import { withoutOverlap } from "./without-overlap.ts";

/**
 * Reads a history that may still be growing, from its beginning. `take` gets each event once, in order.
 * `failed` gets the reason if the history cannot be read. Returns a function that stops reading.
 */
function followHistory(
  id: string,
  take: (events: readonly Event[]) => void,
  failed: (error: unknown) => void,
): () => void {
  const file = "history.jsonl";
  const decoder = new HistoryDecoder({ file });
  let from = 0;
  let isStopped = false;
  const read = withoutOverlap(async () => {
    if (isStopped) return;
    try {
      const bytes = await store.tail(id, file, from);
      from += bytes.length;
      const events = decoder.write(bytes);
      if (!isStopped && events.length > 0) take(events);
    } catch (error) {
      if (!isStopped) failed(error);
    }
  });
  void read();
  const unfollow = store.follow(id, () => void read());
  return () => {
    isStopped = true;
    unfollow();
  };
}

/** Folds the events with `add` as the history grows. `begin` creates the initial state. */
export function useHistory<T>(
  id: string,
  begin: () => T,
  add: (state: T, events: readonly Event[]) => T,
): { readonly state: T; readonly error: unknown } {
  const [seen, setSeen] = useState<{ readonly state: T; readonly error: unknown }>(() => ({
    state: begin(),
    error: undefined,
  }));
  useEffect(() => {
    let state = begin();
    return followHistory(
      id,
      (events) => {
        state = add(state, events);
        setSeen({ state, error: undefined });
      },
      (error) => setSeen({ state, error }),
    );
  }, [id]);
  return seen;
}
