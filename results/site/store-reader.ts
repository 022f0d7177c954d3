import { existsSync, lstatSync, readdirSync, realpathSync, statSync, type Dirent } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { nightlyFiles } from "../nightly/nightly-directory.ts";
import type { Entry, Listing, StoredFile, StoreIndex } from "../page/common/data.ts";
import { describeEntry, stampOfEntry } from "./entry.ts";
import type { IsAlive } from "./nightly-entry.ts";

/** The greatest number of files in a listing. */
const filesMax = 20_000;
/** JaCoCo's HTML report has thousands of files, and the page links only to its first one. */
const jacocoPages = /^coverage\/[^/]+\/html$/;

/**
 * Reads a results folder for the page. Ids and paths come from outside: nothing outside the folder is ever
 * read.
 */
export class StoreReader {
  readonly root: string;
  /** The version that the page names. */
  readonly zabcheck: string;
  readonly #cache = new Map<string, { readonly stamp: string; readonly entry: Entry }>();

  readonly #isAlive: IsAlive;

  constructor(root: string, zabcheck: string, isAlive: IsAlive = () => undefined) {
    this.root = resolve(root);
    this.zabcheck = zabcheck;
    this.#isAlive = isAlive;
  }

  /** Everything at the top of the store, the newest first. Empty if the folder does not exist. */
  index(): StoreIndex {
    // An entry is a run, an exploration or a nightly run. Its id is its path: "<scenario>/<name>".
    const entries = foldersIn(this.root)
      .flatMap((scenario) => foldersIn(join(this.root, scenario)).map((name) => `${scenario}/${name}`))
      .flatMap((id) => this.#entry(join(this.root, id), id) ?? []);
    return { zabcheck: this.zabcheck, folder: this.root, entries: newestFirst(entries) };
  }

  /** An entry with its files; undefined if there is none. */
  listing(id: string): Listing | undefined {
    const directory = this.#resolveInStore(id);
    const entry = directory === undefined ? undefined : this.#entry(directory, id);
    if (directory === undefined || entry === undefined) return undefined;
    const files: StoredFile[] = [];
    const inner: Entry[] = [];
    const visit = (folder: string): void => {
      for (const item of itemsIn(join(directory, folder))) {
        const path = folder === "" ? item.name : `${folder}/${item.name}`;
        if (files.length >= filesMax) return;
        if (item.name.startsWith(".")) continue;
        if (item.isFile()) {
          const bytes = lstatSync(join(directory, path), { throwIfNoEntry: false })?.size ?? 0;
          files.push({ path, bytes });
        } else if (item.isDirectory() && !jacocoPages.test(path)) {
          // A run within a nightly run is an entry of its own, so its files are not listed here.
          const entry = this.#entry(join(directory, path), `${id}/${path}`);
          if (entry === undefined) visit(path);
          else inner.push(entry);
        }
      }
    };
    visit("");
    const night = nightAround(directory);
    const nightId = night && relative(realpathSync(this.root), night).replaceAll(sep, "/");
    return { entry, files, inner: newestFirst(inner), nightId };
  }

  /**
   * The real path of a regular file in the store; undefined if there is none, or if it leads out of the
   * store.
   */
  file(path: string): string | undefined {
    const real = this.#resolveInStore(path);
    return real !== undefined && statSync(real).isFile() ? real : undefined;
  }

  /** Follows links, and refuses any target outside the store. */
  #resolveInStore(path: string): string | undefined {
    // No part of the path may be "", "." or "..".
    if (path === "" || path.includes("\0") || path.split("/").some((part) => /^\.{0,2}$/.test(part)))
      return undefined;
    try {
      const real = realpathSync(join(this.root, path));
      // The root may itself be a link. Without the separator, "/results-old" would count as within
      // "/results".
      return real.startsWith(realpathSync(this.root) + sep) ? real : undefined;
    } catch {
      return undefined;
    }
  }

  /** An entry that has ended is read again only after a change. */
  #entry(directory: string, id: string): Entry | undefined {
    const stamp = stampOfEntry(directory);
    if (stamp === undefined) return undefined;
    const known = this.#cache.get(id);
    // "going on" and "killed" depend on whether the writer seems alive, which the stamp does not show.
    const isFinal = known !== undefined && !["going on", "killed"].includes(known.entry.state);
    if (isFinal && known.stamp === stamp) return known.entry;
    const entry = describeEntry(directory, id, this.#isAlive);
    this.#cache.set(id, { stamp, entry });
    return entry;
  }
}

function nightAround(directory: string): string | undefined {
  const parent = dirname(directory);
  if (parent === directory) return undefined;
  return existsSync(join(parent, nightlyFiles.nightlyRun)) ? parent : nightAround(parent);
}

/** The folders in a folder, without links such as "latest". */
function foldersIn(folder: string): readonly string[] {
  return itemsIn(folder)
    .filter((item) => item.isDirectory())
    .map(({ name }) => name);
}

function itemsIn(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return [];
  }
}

function newestFirst(entries: readonly Entry[]): readonly Entry[] {
  return entries.toSorted((a, b) => (timeOf(a) < timeOf(b) ? 1 : -1));
}

/** An entry that cannot be read is sorted by its name, which begins with the time. */
function timeOf({ startedAt, id }: Entry): string {
  // Without "-" and ":", a start has the form of those names: "20260101T120000".
  return startedAt === "" ? basename(id) : startedAt.replaceAll(/[-:]/g, "");
}
