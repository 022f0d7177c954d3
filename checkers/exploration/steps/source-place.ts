import { Session } from "node:inspector";
import { SourceMap } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";

/*
 * Finds the line of a model that an error message should point to. A model is loaded from its file, or as a
 * bundle in a `data:` URL. A bundle ends with a source map, itself a `data:` URL, that leads back to the
 * files.
 */

/** A place in a file, as editors and terminals understand it: "models/lock.js:14:5". */
export interface SourceLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The folder of this package's code, in which the models are sources like those of a user. */
const packageRoot = new URL("../../../", import.meta.url).href;
const engineFolders: readonly string[] = [
  "model/specification/",
  "checkers/",
  "harness/",
  "node_modules/",
].map((folder) => packageRoot + folder);

function isModelUrl(url: string): boolean {
  return /^(?:file|data):/.test(url) && !engineFolders.some((folder) => url.startsWith(folder));
}

/** Where in a model an error was thrown; undefined if its stack does not say. */
export function placeOfError(error: unknown): string | undefined {
  const stack = error instanceof Error ? (error.stack ?? "") : "";
  for (const frame of stack.split("\n")) {
    // "    at release (file:///models/lock.js:14:5)"
    const [, url = "", line, column] = /((?:file|data):[^\s]+?):(\d+):(\d+)\)?$/.exec(frame) ?? [];
    if (!isModelUrl(url)) continue;
    const { file, line: row } = originalPlace(url, Number(line), Number(column));
    // The bundler's own code has no place in a file.
    if (!file.startsWith("data:")) return `${shownPath(file)}:${row}`;
  }
  return undefined;
}

/** Where a function begins; undefined for one that is not part of a model. */
export function placeOfFunction(author: unknown): string | undefined {
  if (typeof author !== "function") return undefined;
  const { url, line, column } = locationOf(author);
  if (!isModelUrl(url)) return undefined;
  const place = originalPlace(url, line, column);
  return `${shownPath(place.file)}:${place.line}`;
}

const inspectedFunction: unique symbol = Symbol.for("zabcheck.asked");

/** Lines and columns count from 0. */
interface FunctionLocation {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

/**
 * Only V8's inspector knows where a function is defined. It reaches the function through a global. A session
 * on the same thread calls its callbacks synchronously.
 */
function locationOf(author: unknown): {
  readonly url: string;
  readonly line: number;
  readonly column: number;
} {
  const session = new Session();
  const urls = new Map<string, string>();
  let found = { url: "", line: 1, column: 1 };
  session.connect();
  try {
    // A location names its script by an id. Enabling the debugger reports all loaded scripts with their URLs.
    session.on("Debugger.scriptParsed", ({ params }) => void urls.set(params.scriptId, params.url));
    session.post("Debugger.enable");
    Object.assign(globalThis, { [inspectedFunction]: author });
    const expression = 'globalThis[Symbol.for("zabcheck.asked")]';
    session.post("Runtime.evaluate", { expression }, (_, { result }) => {
      const objectId = result.objectId ?? "";
      session.post(
        "Runtime.getProperties",
        { objectId, ownProperties: true },
        (_, { internalProperties }) => {
          const property = internalProperties?.find(({ name }) => name === "[[FunctionLocation]]");
          const location = property?.value?.value as FunctionLocation | undefined;
          if (location === undefined) return;
          const { scriptId, lineNumber, columnNumber } = location;
          found = { url: urls.get(scriptId) ?? "", line: lineNumber + 1, column: columnNumber + 1 };
        },
      );
    });
  } finally {
    session.disconnect();
    Reflect.deleteProperty(globalThis, inspectedFunction);
  }
  return found;
}

const sourceMapsByUrl: Map<string, SourceMap | undefined> = new Map();

/** Maps a place in a module that may have been bundled to its source file. Lines and columns count from 1. */
function originalPlace(url: string, line: number, column: number): SourceLocation {
  if (!sourceMapsByUrl.has(url)) sourceMapsByUrl.set(url, inlineMapOf(url));
  const entry = sourceMapsByUrl.get(url)?.findEntry(line - 1, column - 1);
  // `findEntry` counts from 0, and returns an empty object if the map does not cover the place.
  return entry !== undefined && "originalSource" in entry
    ? { file: entry.originalSource, line: entry.originalLine + 1, column: entry.originalColumn + 1 }
    : { file: url, line, column };
}

function inlineMapOf(url: string): SourceMap | undefined {
  if (!url.startsWith("data:")) return undefined;
  const text = decodeDataUrl(url);
  const map = text.slice(text.lastIndexOf("sourceMappingURL=") + "sourceMappingURL=".length);
  return map.startsWith("data:") ? new SourceMap(JSON.parse(decodeDataUrl(map.trim()))) : undefined;
}

function decodeDataUrl(url: string): string {
  return Buffer.from(url.slice(url.indexOf(",") + 1), "base64").toString();
}

/** A file as a user would type it: relative to the working directory if it lies below. */
export function shownPath(file: string): string {
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  const near = relative(process.cwd(), path);
  return near === "" || near.startsWith("..") ? path : near;
}
