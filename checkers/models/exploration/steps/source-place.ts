import { Session, type Runtime } from "node:inspector";
import { SourceMap } from "node:module";
import { relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/*
 * Finds the line of a model that an error message should point to. A model is loaded from its file, or as a
 * bundle in a `data:` URL. A bundle ends with a source map, itself a `data:` URL, that leads back to the
 * files.
 */

/** A place in a file, as editors and terminals understand it: "models/lock.js:14:5". */
export interface SourceLocation {
  /** A path or a URL. */
  readonly file: string;
  /** Lines and columns count from 1. */
  readonly line: number;
  readonly column: number;
}

/** The folder of this package's code, in which the models are sources like those of a user. */
const packageRoot = new URL("../../../../", import.meta.url).href;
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
  const frames = stack.split("\n");
  // A user's code is in a bundle. It is the likelier cause than a shipped model that it has called.
  for (const frame of [...frames.filter((each) => each.includes("data:")), ...frames]) {
    const location = locationOfFrame(frame);
    if (location === undefined || !isModelUrl(location.file)) continue;
    const original = originalLocation(location);
    // The bundler's own code has no place in a file.
    if (!original.file.startsWith("data:")) return showLocation(original);
  }
  return undefined;
}

/** True for a place in one of the shipped models, as `placeOfError` shows it. */
export function isShippedPlace(place: string): boolean {
  return resolve(place).startsWith(fileURLToPath(`${packageRoot}model/`));
}

/** Where a function begins; undefined for one that is not part of a model. */
export function placeOfFunction(author: unknown): string | undefined {
  if (typeof author !== "function") return undefined;
  const location = locationOfFunction(author);
  if (location === undefined || !isModelUrl(location.file)) return undefined;
  return showLocation(originalLocation(location));
}

function showLocation({ file, line }: SourceLocation): string {
  return `${shownPath(file)}:${line}`;
}

/** Parses a line of a stack, such as "    at release (file:///models/lock.js:14:5)". */
function locationOfFrame(frame: string): SourceLocation | undefined {
  const [, file, line, column] = /((?:file|data):[^\s]+?):(\d+):(\d+)\)?$/.exec(frame) ?? [];
  return file === undefined ? undefined : { file, line: Number(line), column: Number(column) };
}

const inspectedFunction: unique symbol = Symbol.for("zabcheck.asked");

/** Lines and columns count from 0. */
interface FunctionLocation {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

/** Only V8's inspector knows where a function is defined. It reaches the function through a global. */
function locationOfFunction(author: unknown): SourceLocation | undefined {
  const session = new Session();
  session.connect();
  try {
    const urls = urlsOfScripts(session);
    Object.assign(globalThis, { [inspectedFunction]: author });
    const properties = internalPropertiesOf(session, 'globalThis[Symbol.for("zabcheck.asked")]');
    const property = properties.find(({ name }) => name === "[[FunctionLocation]]");
    const location = property?.value?.value as FunctionLocation | undefined;
    if (location === undefined) return undefined;

    const file = urls.get(location.scriptId);
    if (file === undefined) return undefined;
    return { file, line: location.lineNumber + 1, column: location.columnNumber + 1 };
  } finally {
    session.disconnect();
    Reflect.deleteProperty(globalThis, inspectedFunction);
  }
}

/** The URL of each loaded script, by its id. Enabling the debugger reports them all before `post` returns. */
function urlsOfScripts(session: Session): ReadonlyMap<string, string> {
  const urls = new Map<string, string>();
  session.on("Debugger.scriptParsed", ({ params }) => void urls.set(params.scriptId, params.url));
  session.post("Debugger.enable");
  return urls;
}

/** What V8 knows about the value of an expression. A session on the same thread calls back synchronously. */
function internalPropertiesOf(
  session: Session,
  expression: string,
): readonly Runtime.InternalPropertyDescriptor[] {
  let properties: readonly Runtime.InternalPropertyDescriptor[] = [];
  session.post("Runtime.evaluate", { expression }, (_, { result }) => {
    const request: Runtime.GetPropertiesParameterType = {
      objectId: result.objectId ?? "",
      ownProperties: true,
    };
    session.post("Runtime.getProperties", request, (_, { internalProperties }) => {
      properties = internalProperties ?? [];
    });
  });
  return properties;
}

const sourceMapsByUrl: Map<string, SourceMap | undefined> = new Map();

/** Maps a place in a module that may have been bundled to its source file. */
function originalLocation({ file: url, line, column }: SourceLocation): SourceLocation {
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
