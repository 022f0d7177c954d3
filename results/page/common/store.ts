import {
  addresses,
  encodePath,
  type Entry,
  type InlinedData,
  type Listing,
  type StoreIndex,
  hrefOf,
  hrefOfEntry,
  indexId,
} from "./data.ts";
import { followConnection, followServer, noteLoaded } from "./server-changes.ts";
import { storeToken } from "./token.ts";

/** Access to the results, from any source (see `data.ts`). */
export interface Store {
  /** How the page was loaded. Only `served` results can change while the page is open. */
  readonly kind: "served" | "files" | "inlined";
  /** The entry that a self-contained file is about. */
  readonly ownEntry?: Entry | undefined;
  index(): Promise<StoreIndex>;
  /** An entry and the names of its files. Rejects with a readable message if it does not exist. */
  listing(id: string): Promise<Listing>;
  /**
   * The address of a file, for `fetch` (also in a worker). It is valid while the page is open. The file may
   * not exist: see the listing.
   */
  url(id: string, path: string): Promise<string>;
  /** The address of a file, for links. Files that a self-contained file does not contain are next to it. */
  link(id: string, path: string): Promise<string>;
  /** The address of an entry: its view with these parameters, or its report next to a self-contained file. */
  hrefOf: typeof hrefOfEntry;
  /**
   * The whole file as text. Invalid UTF-8 becomes "\ufffd". Rejects with a readable message if it cannot be
   * read.
   */
  text(id: string, path: string): Promise<string>;
  /** The whole file as JSON. The caller says what it expects; nothing checks it. */
  json<T>(id: string, path: string): Promise<T>;
  /** The bytes from this position to the current end. For files that still grow. */
  tail(id: string, path: string, from: number): Promise<Uint8Array<ArrayBuffer>>;
  /**
   * Calls back when an entry's files have changed. With `indexId`, it follows the index. Returns a function
   * that unsubscribes.
   */
  follow(id: string, changed: () => void): () => void;
  /** Calls back with true when the server no longer answers, and with false when it does again. */
  followConnection(changed: (isLost: boolean) => void): () => void;
}

/** The page's only store. */
export const store: Store = openStore();

function openStore(): Store {
  const inlined = document.querySelector("#inlined-data");
  if (inlined !== null) return inlinedStore(JSON.parse(inlined.textContent ?? "") as InlinedData);
  const isServed = document.documentElement.dataset["holder"] === "served";
  const root = document.baseURI;
  if (isServed) storeToken();
  return remoteStore(root, isServed);
}

/** The methods that read a whole file. Every source builds them from its own `url`. */
function fileReaders(url: Store["url"]): Pick<Store, "text" | "json"> {
  const text: Store["text"] = async (id, path) => (await get(await url(id, path), path)).text();
  return {
    text,
    json: async <T>(id: string, path: string) => {
      const content = await text(id, path);
      try {
        return JSON.parse(content) as T;
      } catch (error) {
        throw new Error(`${path} is not valid JSON. It may be damaged, or still being written.`, {
          cause: error,
        });
      }
    },
  };
}

/** `follow` and `followConnection` of a source that never changes. There is nothing to unsubscribe from. */
function followNothing(): () => void {
  return () => {};
}

/** Like `fetch`, but every failure rejects with a readable message about `name`. */
async function get(url: string, name: string, init?: RequestInit): Promise<Response> {
  let response: Response;
  try {
    response = await fetch(url, init);
  } catch (error) {
    throw new Error(
      `${name} cannot be loaded: the server does not respond. Is zabcheck serve still running?`,
      {
        cause: error,
      },
    );
  }
  if (response.ok) return response;
  if (response.status === 403 && store.kind === "served")
    throw new Error(`${name} cannot be loaded. Open the new address that zabcheck serve has printed.`);
  throw new Error(
    response.status === 404
      ? `${name} does not exist in this store.`
      : `${name} cannot be loaded (${response.status}).`,
  );
}

/** The store of `zabcheck serve`, or of a folder of files on any web server. Both have the same addresses. */
function remoteStore(root: string, isServed: boolean): Store {
  const fresh: RequestInit = { cache: "no-cache" };
  const at = (address: string): string => new URL(address, root).href;
  const url: Store["url"] = async (id, path) => at(addresses.file(id, path));
  const load = async <T>(id: string, address: string, name: string): Promise<T> => {
    const response = await get(at(address), name, fresh);
    noteLoaded(id, response);
    return response.json() as Promise<T>;
  };
  return {
    kind: isServed ? "served" : "files",
    index: () => load(indexId, addresses.index, "The list of results"),
    listing: (id) => load(id, addresses.listing(id), id),
    url,
    link: url,
    hrefOf: hrefOfEntry,
    ...fileReaders(url),
    async tail(id, path, from) {
      // If the file has not grown, a range from its end gets status 416. So this starts one byte earlier.
      const rangeStart = Math.max(0, from - 1);
      const headers = { range: `bytes=${rangeStart}-` };
      const response = await get(await url(id, path), path, { ...fresh, headers });
      const bytes = new Uint8Array(await response.arrayBuffer());
      // A server that ignores ranges sends the whole file.
      const isPartial = response.status === 206;
      return bytes.subarray(isPartial ? from - rangeStart : from);
    },
    follow: isServed
      ? (id, changed) =>
          followServer(id, at(id === indexId ? addresses.index : addresses.listing(id)), changed)
      : followNothing,
    followConnection: isServed ? followConnection : followNothing,
  };
}

/** The self-contained file of each kind of entry. */
const pageFile = { run: "report.html", exploration: "report.html", nightly: "summary.html" } as const;

/** The store of a self-contained page, which carries its files gzipped and in Base64. */
function inlinedStore({ index, listings, files }: InlinedData): Store {
  // The map keeps promises, so two requests at the same time unpack a file only once.
  const urls = new Map<string, Promise<string>>();
  const [ownEntry] = index.entries;
  // The page is in the directory of its own entry. It links to what it does not contain by relative paths.
  const pathOnDisk = (name: string): string => pathBetween(ownEntry?.id ?? "", name);
  const url = (id: string, path: string): Promise<string> => {
    const name = `${id}/${path}`;
    const blobUrl =
      urls.get(name) ??
      unpack(files[name], path).then(async (file) => URL.createObjectURL(await file.blob()));
    urls.set(name, blobUrl);
    return blobUrl;
  };
  return {
    kind: "inlined",
    ownEntry,
    index: async () => index,
    async listing(id) {
      const listing = listings[id];
      if (listing === undefined) throw new Error(`${id} is not in this file.`);
      return listing;
    },
    url,
    ...fileReaders(url),
    async tail(id, path, from) {
      const file = await unpack(files[`${id}/${path}`], path);
      return new Uint8Array(await file.arrayBuffer()).subarray(from);
    },
    async link(id, path) {
      const name = `${id}/${path}`;
      return files[name] === undefined ? pathOnDisk(name) : url(id, path);
    },
    hrefOf(entry, parameters) {
      if (listings[entry.id] !== undefined) return hrefOfEntry(entry, parameters);
      // The other file has its own id for its entry, and opens that if the address names none.
      return pathOnDisk(`${entry.id}/${pageFile[entry.kind]}`) + hrefOf("", "", parameters);
    },
    follow: followNothing,
    followConnection: followNothing,
  };
}

/** The relative path from a folder to a file: "../b/report.html" from "runs/a" to "runs/b/report.html". */
function pathBetween(folder: string, file: string): string {
  const from = folder.split("/");
  const to = file.split("/");
  let shared = 0;
  while (shared < from.length && from[shared] === to[shared]) shared++;
  return "../".repeat(from.length - shared) + encodePath(to.slice(shared).join("/"));
}

async function unpack(packed: string | undefined, name: string): Promise<Response> {
  if (packed === undefined) throw new Error(`${name} is not in this file.`);
  return new Response(new Blob([fromBase64(packed)]).stream().pipeThrough(new DecompressionStream("gzip")));
}

/** Browsers since 2025 have this function, which is many times faster than the one below. */
const nativeFromBase64 = (Uint8Array as { fromBase64?: typeof fromBase64 }).fromBase64;

function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  if (nativeFromBase64 !== undefined) return nativeFromBase64(text);
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
