import { type Json, type JsonObject, fieldsOf } from "../../../../model/index.ts";

const levels = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"] as const;
export type LogLevel = (typeof levels)[number];

export interface EntryHead {
  /**
   * In ms since 1970; undefined if the layout has only the time of day. A time without a zone counts as UTC.
   */
  readonly timeMs: number | undefined;
  readonly level: LogLevel | undefined;
  /** Without time, thread and class. */
  readonly message: string;
}

/** "2024-05-01 12:00:00,123", "[2024-05-01T12:00:00.123+0200]" or "12:00:00". */
const timeAtStart = /^\[?(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d:\d\d:\d\d)(?:[,.](\d{3})\d*)?(Z|[+-]\d\d:?\d\d)?\]?/;

/** Splits a line into its time and the rest; undefined if it does not begin with a time. */
function parseTime(line: string): { readonly timeMs: number | undefined; readonly rest: string } | undefined {
  const [whole, date, time, ms = "000", zone = "Z"] = timeAtStart.exec(line) ?? [];
  if (whole === undefined) return undefined;
  const rest = line.slice(whole.length);
  if (date === undefined) return { timeMs: undefined, rest };

  const zoneWithColon = zone.replace(/(\d\d)(\d\d)$/, "$1:$2");
  const timeMs = Date.parse(`${date}T${time}.${ms}${zoneWithColon}`);
  return { timeMs: Number.isNaN(timeMs) ? undefined : timeMs, rest };
}

const level = `(${levels.join("|")})`;

/**
 * What follows the time. The groups are the level and the message. The first match wins, so the loose ones
 * come last.
 */
const layouts: readonly RegExp[] = [
  // Apache's: `[myid:1] - WARN  [thread:class@line] - message`.
  /^\s*\[myid:[^\]]*\] - ([A-Z]+) +\[.*?:[\w.$]+@(?:\d+|\?)\] - (.*)$/,
  // Kafka's and Strimzi's: `WARN message (logger) [thread]`.
  new RegExp(String.raw`^\s*${level} +(.*) \((?:[\w$]+\.)+[\w$]+\)(?: \[.*\])?\s*$`),
  // Solr's: `WARN  (thread) [context] class message`.
  new RegExp(String.raw`^\s*${level} +\(.*?\) \[.*?\] [\w.$]+ (.*)$`),
  // Columns: `| WARN | thread | message | class`.
  new RegExp(String.raw`^ \| ${level} *\| [^|]*\| (.*?)(?: \| [^|]*)?$`),
  // Pulsar's, slf4j's and many others: `[thread] WARN class - message`.
  new RegExp(String.raw`^.*?\b${level}\b.*? - (.*)$`),
  // Hadoop's, `WARN class: message`, and the first line of a longer message of Kafka's.
  new RegExp(String.raw`^.*?\b${level}\b +(?:\[.*?\] +)?(?:[\w$]+(?:\.[\w$]+)+: )?(.*)$`),
];

/** Undefined for a line that does not begin with a time. */
export function parseEntryHead(line: string): EntryHead | undefined {
  const time = parseTime(line);
  if (time === undefined) return undefined;
  for (const layout of layouts) {
    const [, levelName, message] = layout.exec(time.rest) ?? [];
    if (message !== undefined)
      return { timeMs: time.timeMs, level: levels.find((level) => level === levelName), message };
  }
  return { timeMs: time.timeMs, level: undefined, message: time.rest.trim() };
}

/** Where a time, or a line of a stack trace, begins after the few words that a collector has added. */
const afterPrefix =
  /^(?:[\w./[\]-]+\s+){0,3}?(?=\[?\d{4}-\d\d-\d\d[T ]\d\d:|at [\w$./<>]+\(|\.\.\. \d|Caused by: |Exception in thread |(?:[a-z][\w$]*\.)+[\w$]*(?:Exception|Error)\b)/;
const anyLevel = new RegExp(String.raw`\b${level}\b`);
const levelBeforeWords = new RegExp(String.raw`^${level} \w+ \w`);
const wordsOfTrouble =
  /\b(no|not|cannot|unable|too|took|denied|missing|invalid|killed|than)\b|n't\b|error|exception|fail|refus|exceed|unexpected|unreasonable|mismatch|corrupt|timed? ?out|in use/i;

/**
 * Makes a line of an excerpt readable that does not begin with its time. If it has none, it gets a time
 * without a date, which counts as none. If it has no level, its words decide whether it is a warning.
 */
export function withHead(line: string): string {
  const text = line.replace(/^[\s>`]+/, "");
  if (text === "" || afterPrefix.test(text)) return text.replace(afterPrefix, "");
  // Otherwise a dash within the message would be taken for its beginning.
  if (levelBeforeWords.test(text)) return `00:00:00 ${text.replace(" ", " - ")}`;
  if (anyLevel.test(text)) return `00:00:00 ${text}`;
  return `00:00:00 ${wordsOfTrouble.test(text) ? "WARN" : "INFO"} - ${text}`;
}

/** A line as the server wrote it, without the prefixes that a log collector has added. */
interface UnwrappedLine {
  /** The container or pod, if the line names it. A file may mix the lines of several. */
  readonly source: string | undefined;
  /** Several for an entry in JSON with a stack trace. */
  readonly lines: readonly string[];
}

/** "zoo1  | " of `docker compose logs` and `docker service logs`, and "[pod/zk-0/zookeeper] " of `kubectl logs --prefix`. */
const sourcePrefix = /^(?:([\w.@-]+) *\| ?|\[pod\/([^/\]]+)\/[^\]]*\] )/;
/** Compose's own line about a container. */
const exitOfContainer = /^([\w.-]+) exited with code \d/;
const collectorPrefixes: readonly RegExp[] = [
  // journalctl and syslog: "May  1 12:00:00 host java[42]: " or "2024-05-01T12:00:00+0200 host java[42]: ".
  /^(?:[A-Z][a-z]{2} +\d+ \d\d:\d\d:\d\d(?:\.\d+)?|\d{4}-\d\d-\d\dT[\d:.]+[+-]\d\d:?\d\d) \S+ [\w.@-]+(?:\[\d+\])?: /,
  // `--timestamps` of Docker and kubectl, and the files of a container runtime.
  // "2024-05-01T12:00:00.123456789Z ", perhaps followed by "stdout F ".
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6,9}(?:Z|[+-]\d\d:\d\d) (?:std(?:out|err) [FP] )?/,
];

/** Removes the prefixes of Docker, kubectl and journald, and turns a line of JSON into a plain one. */
export function unwrap(raw: string): UnwrappedLine {
  // Remove the escape sequences for colours, and for clearing the line.
  const text = raw.includes("\u001B") ? raw.replaceAll(/\r?\p{Cc}\[[\d;]*[mK]/gu, "") : raw;
  const [prefix = "", container, pod] = sourcePrefix.exec(text) ?? [];
  const source = pod ?? container ?? exitOfContainer.exec(text)?.[1];

  let line = text.slice(prefix.length);
  for (const collector of collectorPrefixes) {
    const rest = line.replace(collector, "");
    // The server's own time may look like a collector's. If its level follows, that time must stay.
    if (!serverLayoutAfterTime.test(rest)) line = rest;
  }
  return { source, lines: line.startsWith("{") ? parseJsonEntry(line) : [line] };
}

/**
 * What follows the time in a server's own line: "WARN", "[main] WARN" or "[myid:1] - WARN". The lookahead
 * excludes a second time in brackets, "[2024-05-01 ...] WARN", because then the first was a collector's.
 */
const serverLayoutAfterTime = new RegExp(
  String.raw`^(\[(?!\d+[-:]\d)[^\]]*\] +(- )?)?(${levels.join("|")})\b`,
);

/** Rewrites an entry in JSON as plain lines. Each logging library has its own names for the fields. */
function parseJsonEntry(line: string): readonly string[] {
  let fields: JsonObject;
  try {
    fields = fieldsOf(JSON.parse(line) as Json);
  } catch {
    return [line];
  }
  // Docker and journald put the server's whole line into one field. That line may be JSON again, so this
  // function and `unwrap` call each other. Each round removes one layer.
  const wrapped = firstField(fields, ["log", "MESSAGE"]);
  if (typeof wrapped === "string") return unwrap(wrapped.trimEnd()).lines;

  const message = firstField(fields, ["message", "msg", "formattedMessage"]);
  const date = new Date(timeMsIn(fields));
  if (typeof message !== "string" || Number.isNaN(date.getTime())) return [line];
  // The result imitates a server's own layout. The word "json" stands in for the name of the logging class.
  return `${date.toISOString()} ${levelIn(fields)} json - ${message}\n${stackTraceIn(fields)}`
    .trimEnd()
    .split("\n");
}

function firstField(fields: JsonObject, names: readonly string[]): Json | undefined {
  return names.map((name) => fields[name]).find((value) => value !== undefined && value !== null);
}

/** A smaller timestamp counts seconds. As ms it would be before 1974; as seconds it reaches the year 5138. */
const timestampMsMin = 1e11;

/** NaN if the entry has no valid time. */
function timeMsIn(fields: JsonObject): number {
  const time = firstField(fields, ["@timestamp", "timestamp", "time", "timeMillis", "ts"]);
  // Log4j 2 has none of these fields, but writes {"instant": {"epochSecond": ...}}.
  if (time === undefined) {
    const { epochSecond, nanoOfSecond = 0 } = fieldsOf(fields["instant"]);
    return 1000 * Number(epochSecond) + Number(nanoOfSecond) / 1e6;
  }
  const isDate = typeof time === "string" && !/^\d+$/.test(time);
  if (isDate) return parseTime(time)?.timeMs ?? NaN;
  const isInSeconds = Number(time) < timestampMsMin && time !== fields["timeMillis"];
  return isInSeconds ? Math.round(1000 * Number(time)) : Number(time);
}

function levelIn(fields: JsonObject): string {
  const name = firstField(fields, ["level", "log.level", "severity"]) ?? fieldsOf(fields["log"])["level"];
  return String(name ?? "INFO")
    .toUpperCase()
    .replace("WARNING", "WARN");
}

function stackTraceIn(fields: JsonObject): string {
  const names = ["stack_trace", "error.stack_trace", "exception", "thrown", "throwable", "stacktrace"];
  const thrown = firstField(fields, names);
  if (typeof thrown === "string") return thrown;
  const { stacktrace, className, name = className, message } = fieldsOf(thrown);
  if (stacktrace !== undefined && stacktrace !== null) return String(stacktrace);
  if (name === undefined) return "";
  return typeof message === "string" ? `${String(name)}: ${message}` : String(name);
}
