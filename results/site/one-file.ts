import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { InputError } from "../../model/index.ts";
import { inlinedDocument, readPageFiles, type PageFiles } from "./page-files.ts";
import { nightlyFiles } from "../nightly/nightly-directory.ts";
import { nightlyRunsBefore, type Listing } from "../page/common/data.ts";
import type { StoreReader } from "./store-reader.ts";

/** Files that no view shows: a report cannot contain itself, and servers' disks are not for browsers. */
const leftOut = /^report\.html$|^servers\/.+\/version-2\//;
/** Beyond this size, a file is compressed less, because full compression would take too long. */
const thoroughBytesMax = 50_000_000;
const gzipLevels = { thorough: 6, fast: 3 };

/**
 * The page with the data of one entry inside, as one self-contained file. `text` is for readers without
 * scripts. Throws InputError if there is no such entry.
 */
export function inlineEntry(
  reader: StoreReader,
  id: string,
  { page = readPageFiles(), text = "" }: { readonly page?: PageFiles; readonly text?: string } = {},
): string {
  const listing = reader.listing(id);
  if (listing === undefined) {
    throw new InputError(`${id}: nothing is kept here`, `choose a directory within ${reader.root}`);
  }
  const index = reader.index();
  const { entry } = listing;
  const shownListing = { ...listing, files: listing.files.filter(({ path }) => !leftOut.test(path)) };
  // The page of a nightly run also shows earlier ones of its plan. It needs only their summaries.
  const earlierRuns = entry.kind === "nightly" ? nightlyRunsBefore(index, entry) : [];
  const earlierSummaries = earlierRuns.map((run) => `${run.id}/${nightlyFiles.summary}`);

  const files: { [path: string]: string } = {};
  for (const path of [...pathsToInline(shownListing), ...earlierSummaries]) {
    const file = reader.file(path);
    if (file !== undefined) files[path] = pack(readFileSync(file));
  }
  const data = {
    index: { ...index, entries: [entry, ...earlierRuns] },
    listings: { [id]: shownListing },
    files,
  };
  return inlinedDocument(page, data, { title: entry.title, text });
}

/** A file's content in the form of `InlinedData.files`. */
function pack(content: Uint8Array): string {
  const level = content.length > thoroughBytesMax ? gzipLevels.fast : gzipLevels.thorough;
  return gzipSync(content, { level }).toString("base64");
}

/** The files that the view of an entry reads. The page links to the others, which are next to it. */
function pathsToInline({ entry, files }: Listing): readonly string[] {
  const inEntry = (path: string): string => `${entry.id}/${path}`;
  const paths = files.map(({ path }) => path);
  if (entry.kind !== "nightly") return paths.map(inEntry);
  if (paths.includes(nightlyFiles.summary)) return [inEntry(nightlyFiles.summary)];
  // A nightly run without a summary is shown from its plan and its journal.
  return [nightlyFiles.nightlyRun, nightlyFiles.journal].map(inEntry);
}
