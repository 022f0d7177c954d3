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
  const files = listing.files.filter(({ path }) => !leftOut.test(path));
  const before = entry.kind === "nightly" ? nightlyRunsBefore(index, entry) : [];
  const paths = [
    ...partsOf({ ...listing, files }),
    ...before.map(({ id }) => `${id}/${nightlyFiles.summary}`),
  ];
  const packed = paths.flatMap((path) => {
    const file = reader.file(path);
    if (file === undefined) return [];
    const content = readFileSync(file);
    const level = content.length > thoroughBytesMax ? 3 : 6;
    return [[path, gzipSync(content, { level }).toString("base64")]];
  });
  const data = {
    index: { ...index, entries: [entry, ...before] },
    listings: { [id]: { ...listing, files } },
    files: Object.fromEntries(packed) as { readonly [path: string]: string },
  };
  return inlinedDocument(page, data, { title: listing.entry.title, text });
}

/** The files that the view of an entry reads. The page links to the others, which are next to it. */
function partsOf({ entry, files }: Listing): readonly string[] {
  const paths = files.map(({ path }) => path);
  const ofNightlyRun = paths.includes(nightlyFiles.summary)
    ? [nightlyFiles.summary]
    : [nightlyFiles.nightlyRun, nightlyFiles.journal];
  return (entry.kind === "nightly" ? ofNightlyRun : paths).map((path) => `${entry.id}/${path}`);
}
