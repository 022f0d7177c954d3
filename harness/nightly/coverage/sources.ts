import { existsSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { filesBelow } from "../../../clusters/index.ts";
import { InputError } from "../../../model/index.ts";

/** Java files, by their paths from "org". */
export type Sources = Readonly<Record<string, Buffer>>;

/** ZooKeeper's Java files anywhere below a folder. Throws InputError if it has none. */
export function readSources(folder: string): Sources {
  const hint = "expected a checkout of ZooKeeper, or its unpacked jar of sources";
  if (!existsSync(folder) || !statSync(folder).isDirectory())
    throw new InputError(`--sources: there is no folder ${folder}`, hint);
  const files = filesBelow(resolve(folder)).flatMap((path) => {
    const name = /.*\/(org\/apache\/(?:zookeeper|jute)\/.*\.java)$/.exec(path.replaceAll("\\", "/"))?.[1];
    return name === undefined ? [] : [[name, readFileSync(path)] as const];
  });
  if (files.length === 0) throw new InputError(`--sources: ${folder} has no Java file of ZooKeeper`, hint);
  return Object.fromEntries(files);
}
