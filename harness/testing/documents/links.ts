import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const prose = (file: string): string => readFileSync(file, "utf8").replaceAll(/^```[^]*?^```/gm, "");

/** The Markdown files below a folder. */
export function documentsIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => join(folder, name));
}

/** The links of a document to other files: their paths, and their anchors. */
export function linksOf(file: string): readonly (readonly [string, string | undefined])[] {
  return [...prose(file).matchAll(/\]\((?!\w+:)([^)#]*)(?:#([^)]*))?\)/g)].map(([, path, anchor]) => [
    path === "" ? file : join(dirname(file), path!),
    anchor,
  ]);
}

function anchorsOf(file: string): readonly string[] {
  return [...prose(file).matchAll(/^#+ (.*)/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replaceAll(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

/** The links of a document that lead to no file, or to no heading in it. */
export function deadLinksOf(file: string): readonly string[] {
  return linksOf(file)
    .filter(
      ([path, anchor]) => !existsSync(path) || (anchor !== undefined && !anchorsOf(path).includes(anchor)),
    )
    .map((link) => `${file}: ${link.join("#")}`);
}
