import { constants, copyFileSync, mkdirSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { refuseOverwrite } from "../../checkers/support/outputs.ts";
import { writeAtomically } from "../store/index.ts";
import { InputError } from "../../model/index.ts";
import { unwritable } from "../store/folders.ts";
import { readPageFiles, servedDocument, type PageFiles } from "./page-files.ts";
import type { StoreReader } from "./store-reader.ts";

/**
 * Writes the page and the whole store as files for any web server. The folder must be new, empty, or written
 * earlier by this function. Throws InputError if it is not, and OperationError if it cannot be written.
 */
export function writeSite(reader: StoreReader, folder: string, page: PageFiles = readPageFiles()): void {
  const target = resolve(folder);
  if (`${target}${sep}`.startsWith(reader.root + sep)) {
    throw new InputError(`${folder}: is inside the results folder`, "choose a folder outside");
  }
  refuseOverwrite(folder, "site");
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(target, path)), { recursive: true });
    writeAtomically(join(target, path), text);
  };
  const copy = (id: string): void => {
    const listing = reader.listing(id);
    if (listing === undefined) return;
    write(`listing/${id}.json`, JSON.stringify(listing));
    for (const { path } of listing.files) {
      const source = reader.file(`${id}/${path}`);
      if (source === undefined) continue;
      const copied = join(target, "store", id, path);
      mkdirSync(dirname(copied), { recursive: true });
      copyFileSync(source, copied, constants.COPYFILE_FICLONE);
    }
    for (const { id: inner } of listing.inner) copy(inner);
  };
  try {
    const index = reader.index();
    write("index.html", servedDocument("files"));
    write("app.js", page.script);
    write("app.css", page.style);
    write("index.json", JSON.stringify(index));
    for (const { id } of index.entries) copy(id);
  } catch (error) {
    throw unwritable(target, error);
  }
}
