import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { PlannedRestore, RestoreResult } from "../../../model/index.ts";
import { readSentTree } from "./snapshot-reader.ts";

const treeBytesMax = 2 ** 30;

/** Where the result of a restore is stored. At most one of the two files exists. */
export function restoreFiles(
  folder: string,
  { server, snapshot, to }: PlannedRestore,
): { readonly tree: string; readonly error: string } {
  const name = join(folder, `${encodeURIComponent(server)}-${basename(snapshot.path)}-to-${to.toString(16)}`);
  return { tree: `${name}.tree.gz`, error: `${name}.error.txt` };
}

/** Undefined if the build has given no result. Throws if the stored tree is damaged. */
export function readRestoreResult(folder: string, plan: PlannedRestore): RestoreResult | undefined {
  const { tree, error } = restoreFiles(folder, plan);
  if (existsSync(tree))
    return { tree: readSentTree(gunzipSync(readFileSync(tree), { maxOutputLength: treeBytesMax }), plan.to) };
  if (!existsSync(error)) return undefined;
  const [applied, exception = ""] = readFileSync(error, "utf8").split("\n", 2);
  // That says more about our container than about the snapshot.
  return exception.startsWith("java.lang.OutOfMemoryError")
    ? undefined
    : { applied: Number(applied), exception };
}
