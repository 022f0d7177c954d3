/*
 * Follows the changes of what `zabcheck serve` shows. The page polls, because a browser opens at most six
 * connections to one server for all its tabs together, and a stream of events would hold one for each tab.
 */

const pollMs = 700;

/** The index, or the listing of an entry. */
interface Followed {
  readonly url: string;
  readonly subscribers: Set<() => void>;
  /** The ETag that its subscribers know; undefined before the first response. */
  version?: string;
}

/** By the id of an entry, or by `indexId`. */
const followed = new Map<string, Followed>();
const connectionSubscribers = new Set<(isLost: boolean) => void>();
let isPolling = false;
let isLost = false;

/** See `Store.follow`. */
export function followServer(id: string, url: string, changed: () => void): () => void {
  const part = followed.get(id) ?? { url, subscribers: new Set() };
  followed.set(id, part);
  part.subscribers.add(changed);
  if (!isPolling) void pollWhileFollowed();
  return () => {
    part.subscribers.delete(changed);
    if (part.subscribers.size === 0) followed.delete(id);
  };
}

/** See `Store.followConnection`. */
export function followConnection(changed: (isLost: boolean) => void): () => void {
  connectionSubscribers.add(changed);
  return () => void connectionSubscribers.delete(changed);
}

/** Notes which version the page has loaded first, so that a change before the first poll is not missed. */
export function noteLoaded(id: string, response: Response): void {
  const part = followed.get(id);
  if (part !== undefined) part.version ??= versionOf(response);
}

/** A missing entry has no ETag. */
function versionOf({ headers }: Response): string {
  return headers.get("etag") ?? "";
}

async function pollWhileFollowed(): Promise<void> {
  isPolling = true;
  while (followed.size > 0) {
    await new Promise((resolve) => setTimeout(resolve, pollMs));
    const polls = await Promise.allSettled([...followed.values()].map(poll));
    const wasLost = isLost;
    isLost = polls.some(({ status }) => status === "rejected");
    if (isLost !== wasLost) for (const changed of connectionSubscribers) changed(isLost);
  }
  isPolling = false;
}

async function poll(part: Followed): Promise<void> {
  const response = await fetch(part.url, { method: "HEAD", cache: "no-store" });
  if (response.status === 403) throw new Error("the server has a new token");
  const version = versionOf(response);
  // A load that failed while the server was gone is repeated, too.
  if (version === part.version && !isLost) return;
  part.version = version;
  for (const changed of part.subscribers) changed();
}
