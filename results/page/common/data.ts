import type { Observation } from "../../../checkers/histories/applications/index.ts";
import type { Outcome, Verdict } from "../../../checkers/verdicts/verdict.ts";
import type { Numbering } from "../../text/numbering.ts";

/**
 * The contract between the page and the source of the results. There are three sources: `zabcheck serve`, a
 * folder of files on any web server (`zabcheck serve --static`), and one self-contained HTML file with the
 * data of one entry inside. Views get their data only from here, so each view works with all three.
 */

export type EntryKind = "run" | "exploration" | "nightly";

/**
 * Whether and how an entry ended.
 * - `going on`: a process is writing it.
 * - `ended`: it was checked.
 * - `killed`: its process is gone and left it unfinished.
 * - `interrupted`: its user ended it early.
 * - `failed`: the cluster failed.
 * - `unreadable`: `problem` says why, for example another format version.
 */
export type EntryState = "going on" | "ended" | "killed" | "interrupted" | "failed" | "unreadable";

/** One line in the list of everything that the store holds. */
export interface Entry {
  /** Its directory within the store: "register/20260101T120000Z-7". It identifies the entry. */
  readonly id: string;
  readonly kind: EntryKind;
  readonly state: EntryState;
  /**
   * "register on zookeeper 3.9.5", "the model zab, variant half-quorum", `nightly run of the plan "release"`.
   */
  readonly title: string;
  /** Distinguishes entries with the same title: "faults kill, seed 7". */
  readonly setup?: string;
  /** One sentence that says what happened. */
  readonly headline: string;
  /** The command that completes an entry which has not reached its end, and what it does. */
  readonly next?: { readonly purpose: string; readonly command: string } | undefined;
  /** Null if nothing was checked. */
  readonly outcome: Outcome | null;
  /** ISO 8601; "" if unknown. */
  readonly startedAt: string;
  readonly endedAt: string | null;
  /** The reason why it is unreadable. */
  readonly problem?: string;
}

/**
 * `index.json`: everything at the top of the store, the newest first. Runs within a nightly run are in its
 * own listing.
 */
export interface StoreIndex {
  readonly zabcheck: string;
  /** The folder that is shown. */
  readonly folder: string;
  readonly entries: readonly Entry[];
}

/** `listing/<id>.json`: an entry and every file that it wrote. */
export interface Listing {
  readonly entry: Entry;
  readonly files: readonly StoredFile[];
  /** The runs and explorations of a nightly run, the newest first; empty for others. */
  readonly inner: readonly Entry[];
  /** For a job, the id of its nightly run. It begins with ".." if that lies outside the store. */
  readonly nightId?: string | undefined;
}

export interface StoredFile {
  /** Relative to the entry's directory, with "/": "history.jsonl", "servers/s1/zookeeper.log". */
  readonly path: string;
  readonly bytes: number;
}

/** `manifest.json` of a history that was checked without a run. */
export interface CheckedFile {
  readonly verdicts: readonly Verdict[];
  /** Sentences about the history and how it was read. */
  readonly notes: readonly string[];
  readonly observations?: readonly Observation[] | undefined;
  readonly numbering?: Numbering | undefined;
  /** If several files were checked together: the verdict of each. */
  readonly allFiles?: Observation | undefined;
  /** Present for `zabcheck diagnose`, whose history is empty. */
  readonly diagnosis?: DiagnosisView | undefined;
}

/** What the page of a diagnosis shows besides the verdicts. */
export interface DiagnosisView {
  /** A row for each server, which begins with its name. */
  readonly servers: Observation;
  /** The servers at fault, each with one sentence that says why. */
  readonly broken: readonly { readonly server: string; readonly reason: string }[];
  /** Such as the cause and the extent. One without sentences is left out. */
  readonly sections: readonly { readonly title: string; readonly sentences: readonly string[] }[];
  /** The steps of the repair, in order. */
  readonly steps: readonly string[];
  readonly remedies: readonly string[];
  /** Each table that has rows gets a tab. */
  readonly tables: readonly Observation[];
}

/** Stands for the index where changes are followed by the id of an entry. */
export const indexId = "";

/** The data of a self-contained file, as JSON in the element `inlined-data`. */
export interface InlinedData {
  readonly index: StoreIndex;
  readonly listings: { readonly [id: string]: Listing };
  /** By "<id>/<path>": the content, compressed with gzip, in base64. */
  readonly files: { readonly [path: string]: string };
}

/** Addresses within the served page and within the folder of files. They are relative to the page. */
export const addresses = {
  index: "index.json",
  listing: (id: string): string => `listing/${encodePath(id)}.json`,
  file: (id: string, path: string): string => `store/${encodePath(id)}/${encodePath(path)}`,
} as const;

/** Where a browser keeps the token of `zabcheck serve`, in its `localStorage`. */
export const tokenStorageKey = "zabcheck-token";

/** The number of earlier nightly runs that a nightly run is shown with. */
const nightlyRunsMax = 13;

/** The nightly runs of the same plan before this one, the newest first. */
export function nightlyRunsBefore({ entries }: StoreIndex, { id, startedAt }: Entry): readonly Entry[] {
  const folder = id.slice(0, id.lastIndexOf("/") + 1);
  return entries
    .filter((entry) => entry.kind === "nightly" && entry.id.startsWith(folder) && entry.startedAt < startedAt)
    .slice(0, nightlyRunsMax);
}

/** A path with every segment encoded, so that names with "#", "?" or "%" arrive unchanged. */
export function encodePath(path: string): string {
  return path.split("/").map(encodeURIComponent).join("/");
}

/** The address of a view, for links. Parameters that are undefined are left out. */
export function hrefOf(
  view: string,
  path = "",
  parameters: { readonly [name: string]: string | number | undefined } = {},
): string {
  const query = new URLSearchParams(
    Object.entries(parameters).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)] satisfies [string, string]],
    ),
  ).toString();
  return `#/${view}${path === "" ? "" : `/${encodePath(path)}`}${query === "" ? "" : `?${query}`}`;
}

/** The address of an entry's own view. */
export function hrefOfEntry(
  { kind, id }: Pick<Entry, "kind" | "id">,
  parameters: { readonly [name: string]: string } = {},
): string {
  return hrefOf(kind, id, parameters);
}
