import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { OperationError } from "../../model/index.ts";

/**
 * The path of a file or folder that is not TypeScript, from its path within the project. It works in the
 * sources and in the package. Throws OperationError if the installation lacks it.
 */
export function packagePath(name: string): string {
  for (
    let folder = dirname(fileURLToPath(import.meta.url));
    folder !== dirname(folder);
    folder = dirname(folder)
  ) {
    const found = join(folder, name);
    if (existsSync(found)) return found;
  }
  throw new OperationError("installation", `${name} is missing from this installation`, "reinstall zabcheck");
}
