import { InputError } from "../../../model/errors.ts";
import type { Format } from "./history-reader.ts";
import { isJepsenLog } from "./jepsen-log-lines.ts";

/** Files that are not text, recognised by their bytes at an offset. */
const binaries: readonly {
  readonly bytes: readonly number[];
  readonly at?: number;
  readonly what: string;
  readonly hint: string;
}[] = [
  { bytes: [0x1f, 0x8b], what: "compressed by gzip more than once", hint: "unpack it first: gunzip" },
  { bytes: [0x50, 0x4b, 3, 4], what: "a zip archive", hint: "unpack it first" },
  { bytes: [0x42, 0x5a, 0x68], what: "compressed by bzip2", hint: "unpack it first: bunzip2" },
  { bytes: [0xfd, 0x37, 0x7a, 0x58, 0x5a], what: "compressed by xz", hint: "unpack it first: unxz" },
  { bytes: [0x28, 0xb5, 0x2f, 0xfd], what: "compressed by zstd", hint: "unpack it first: unzstd" },
  {
    bytes: [...Buffer.from("ustar")],
    at: 257,
    what: "a tar archive",
    hint: "unpack it, and give the directory or the history in it",
  },
  {
    bytes: [...Buffer.from("JEPSEN")],
    what: "Jepsen's binary format",
    hint: "give the history.edn or history.txt beside it",
  },
];

/** A key that only the first JSON object of this format has. The first row that fits counts. */
const formatsByKey: readonly (readonly [key: string, format: Format])[] = [
  ["process", "jepsen-json"],
  ["format", "zabcheck"],
  ["ClientId", "etcd-report"],
  ["@timestamp", "jepsen-log"],
  ["message", "jepsen-log"],
];

/** The keys of the object with which a text begins. The text may end before the object does. */
function firstKeysIn(text: string): readonly string[] {
  const keys: string[] = [];
  let depth = 0;
  for (const [token, string, colon] of text.matchAll(/"((?:[^"\\]|\\.)*)"(\s*:)?|[{}]/g)) {
    if (token === "{") depth++;
    else if (token === "}" && --depth === 0) break;
    else if (depth === 1 && colon !== undefined) keys.push(string!);
  }
  return keys;
}

/**
 * Detects a file's format from its beginning. Throws InputError for an empty or binary file, or an unknown
 * format.
 */
export function detectFormat(beginning: Uint8Array, file: string): Format {
  const binary = binaries.find(({ bytes, at = 0 }) => bytes.every((byte, i) => beginning[at + i] === byte));
  if (binary !== undefined)
    throw new InputError(`${file}:1: the file is ${binary.what}; expected a history as text`, binary.hint);
  const text = new TextDecoder().decode(beginning);
  if (text.trim() === "")
    throw new InputError(`${file}:1: the file is empty; expected a history`, "give a recorded history");
  // Skip white space and EDN comments.
  const first = text.replace(/^(\s|;[^\n]*\n)+/, "");
  const keys = /^\{\s*"/.test(first) ? firstKeysIn(first) : [];
  const known = formatsByKey.find(([key]) => keys.includes(key));
  if (known !== undefined) return known[1];
  // One map for each event, or one list of them.
  if (/^(?:\[\s*)?\{\s*"/.test(first)) return "jepsen-json";
  // Perhaps in a list: `{:`, a tag such as `#jepsen.history.Op{`, `#_`, metadata, a comment, or the end.
  if (/^(?:[[(]\s*)?(?:\{\s*:|#:?[\w.]+\s*\{|#_|\^|;|[\])]|$)/.test(first)) return "jepsen-edn";
  if (isJepsenLog(text)) return "jepsen-log";
  const what = beginning.includes(0) ? "the file is binary" : "this is not a history of a known format";
  throw new InputError(
    `${file}:1: ${what}; expected zabcheck's JSON lines, Jepsen's EDN, JSON, log or history.txt, or etcd's report`,
    "give a recorded history, or name its format with --format",
  );
}
