import { readFileSync } from "node:fs";
import { packagePath } from "../host-tools/package-path.ts";

/** The text of a program from `tools`, which runs inside containers. */
export function toolText(name: string): string {
  return readFileSync(packagePath(`clusters/docker/tools/${name}`), "utf8");
}
