import { readFileSync } from "node:fs";

/**
 * zabcheck's version, from the package.json above this file: three levels up in the sources, four in `dist`.
 */
export function version(): string {
  for (const path of ["../../../package.json", "../../../../package.json"]) {
    try {
      const text = readFileSync(new URL(path, import.meta.url), "utf8");
      const found: unknown = JSON.parse(text);
      if (
        typeof found === "object" &&
        found !== null &&
        "name" in found &&
        found.name === "zabcheck" &&
        "version" in found
      ) {
        return String(found.version);
      }
    } catch {
      // It is one level further up.
    }
  }
  return "unknown";
}
