import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { OperationError } from "../../model/index.ts";
import type { InlinedData } from "../page/common/data.ts";
import { embedded, markup, trusted, type Html } from "../text/html.ts";

/** The built page: one script and one style sheet, made from `results/page` by `npm run build`. */
export interface PageFiles {
  readonly script: string;
  readonly style: string;
}

/** Reads the built page. Throws OperationError if it is missing. */
export function readPageFiles(folder: string = builtFolder()): PageFiles {
  try {
    return {
      script: readFileSync(`${folder}/app.js`, "utf8"),
      style: readFileSync(`${folder}/app.css`, "utf8"),
    };
  } catch (error) {
    throw new OperationError("installation", `${folder}: the page is not built`, "npm run build", error);
  }
}

/** `dist/page`, seen from `dist/results/site` and from `results/site`. */
function builtFolder(): string {
  const beside = fileURLToPath(new URL("../../page", import.meta.url));
  return existsSync(`${beside}/app.js`) ? beside : fileURLToPath(new URL("../../dist/page", import.meta.url));
}

/**
 * What the page may do when it comes from a web server: load its own files and nothing else. Styles of
 * elements are allowed because charts set them.
 */
export const servedPolicy: string = policy({
  scripts: "'self'",
  styles: "'self' 'unsafe-inline'",
  connections: "'self' blob:",
});

/**
 * The document for a web server. It loads `app.js` and `app.css`. `holder` is "served" for zabcheck's own
 * server, which reports changes, and "files" for any other.
 */
export function servedDocument(holder: "served" | "files"): string {
  return documentOf(
    holder,
    servedPolicy,
    markup`<link rel="stylesheet" href="app.css" />`,
    markup`<script src="app.js"></script>`,
  );
}

/** The text of a self-contained file outside of its data. */
export interface DocumentTexts {
  readonly title: string;
  /** For readers without scripts, and for those who search files. */
  readonly text: string;
}

/**
 * One self-contained file: the page and the data of a few entries. It makes no requests, and its policy
 * forbids them.
 */
export function inlinedDocument(
  { script, style }: PageFiles,
  data: InlinedData,
  texts: DocumentTexts,
): string {
  // In JavaScript, "<\/" and "</" are the same; in HTML, only the second one can end the element.
  const text = script.replaceAll("</script", "<\\/script").replaceAll("<!--", "<\\!--");
  const hash = createHash("sha256").update(text).digest("base64");
  return documentOf(
    "inlined",
    policy({ scripts: `'sha256-${hash}'`, styles: "'unsafe-inline'", connections: "blob:" }),
    markup`<style>${trusted(style)}</style>`,
    markup`<script type="application/json" id="inlined-data">${embedded(data)}</script><script>${trusted(text)}</script>`,
    texts,
  );
}

/** A Content-Security-Policy that allows these sources. */
function policy({
  scripts,
  styles,
  connections,
}: Record<"scripts" | "styles" | "connections", string>): string {
  return [
    "default-src 'none'",
    `script-src ${scripts}`,
    `style-src ${styles}`,
    `connect-src ${connections}`,
    "worker-src blob:",
    "img-src data: blob:",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
}

/** `holder` tells the page where its data comes from; see `Store.kind`. */
function documentOf(
  holder: "served" | "files" | "inlined",
  policy: string,
  head: Html,
  scripts: Html,
  { title, text }: DocumentTexts = { title: "zabcheck", text: "" },
): string {
  return markup`<!doctype html>
<html lang="en" data-holder="${holder}">
<head>
<meta charset="utf-8" />
<meta http-equiv="Content-Security-Policy" content="${policy}" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="color-scheme" content="light dark" />
<meta name="referrer" content="no-referrer" />
<link rel="icon" href="data:," />
<title>${title}</title>
${head}
</head>
<body>
<div id="page"></div>
<noscript>This page is drawn by a script.<pre>${text}</pre></noscript>
${scripts}
</body>
</html>
`.text;
}
