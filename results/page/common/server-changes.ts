/* Follows the changes that `zabcheck serve` announces. All subscribers share one stream of events. */
import { addresses, type ChangeNotice } from "./data.ts";

/** By the id of an entry, or by `indexId`. */
const subscribers = new Map<string, Set<() => void>>();
const connectionSubscribers = new Set<(isLost: boolean) => void>();

/** The open stream. Its query names the ids that it reports on. */
let stream: { readonly query: string; readonly source: EventSource } | undefined;

/** See `Store.follow`. */
export function followServer(id: string, changed: () => void): () => void {
  const callbacks = subscribers.get(id) ?? new Set();
  subscribers.set(id, callbacks.add(changed));
  updateStream();
  return () => {
    callbacks.delete(changed);
    if (callbacks.size === 0) subscribers.delete(id);
    updateStream();
  };
}

/** See `Store.followConnection`. */
export function followConnection(changed: (isLost: boolean) => void): () => void {
  connectionSubscribers.add(changed);
  return () => void connectionSubscribers.delete(changed);
}

/** Replaces the stream if the ids with subscribers have changed. */
function updateStream(): void {
  const ids = [...subscribers.keys()].toSorted();
  const query = ids.map((id) => `id=${encodeURIComponent(id)}`).join("&");
  if (query === stream?.query) return;
  stream?.source.close();
  stream = ids.length === 0 ? undefined : { query, source: listen(query, ids) };
}

function listen(query: string, ids: readonly string[]): EventSource {
  const source = new EventSource(`${addresses.changes}?${query}`);
  let wasLost = false;
  const setLost = (isLost: boolean): void => {
    wasLost = isLost;
    for (const changed of connectionSubscribers) changed(isLost);
  };
  source.addEventListener("message", ({ data }) => notify((JSON.parse(String(data)) as ChangeNotice).ids));
  source.addEventListener("error", () => setLost(true));
  source.addEventListener("open", () => {
    // The browser reconnects after a restart of the server, and everything may have changed by then.
    if (wasLost) notify(ids);
    setLost(false);
  });
  return source;
}

function notify(ids: readonly string[]): void {
  for (const id of ids) for (const changed of subscribers.get(id) ?? []) changed();
}
