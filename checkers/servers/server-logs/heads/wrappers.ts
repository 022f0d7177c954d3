import { type Json, type JsonObject, fieldsOf, isRecord } from "../../../../model/index.ts";
import { maxBy } from "../../../support/collections.ts";
import { findLandmark } from "./landmarks.ts";
import { levelNamed, nextMark } from "./marks.ts";

/** A line as the server wrote it, without what a log collector has put around it. */
interface UnwrappedLine {
  /** The container or pod, if the line names it. A file may mix the lines of several. */
  readonly source: string | undefined;
  /** Several for an entry in JSON with a stack trace. */
  readonly lines: readonly string[];
}

/** "zoo1  | " of `docker compose logs` and `docker service logs`, and "[pod/zk-0/zookeeper] " of `kubectl logs --prefix`. */
const sourcePrefix = /^(?:(?![A-Z]+ *\||\d+ *\|)([\w.@-]+) *\| ?|\[pod\/([^/\]]+)\/[^\]]*\] )/;
/** Compose's own line about a container. */
const exitOfContainer = /^([\w.-]+) exited with code \d/;

/** Removes colours and the names of containers, and turns a line of JSON into plain ones. */
export function unwrap(raw: string): UnwrappedLine {
  // Remove the escape sequences for colours, and for clearing the line.
  const text = raw.includes("\u001B") ? raw.replaceAll(/\r?\p{Cc}\[[\d;]*[mK]/gu, "") : raw;
  const [prefix = "", container, pod] = sourcePrefix.exec(text) ?? [];
  const source = pod ?? container ?? exitOfContainer.exec(text)?.[1];
  const line = withoutCollector(text.slice(prefix.length));
  return { source, lines: line.startsWith("{") ? parseJsonEntry(line) : [line] };
}

/** After its time, syslog names the zone, the host and the program, and a container runtime the stream. */
const syslogFields = /^(?: [A-Z]{3,4})? (?!Caused by:)\S+ [\w.@/-]+(?:\[\d+\])?: /;
const streamFields = /^ std(?:out|err) [FP] /;

/** A collector's time stays if it is the only date of an entry. */
function withoutCollector(line: string): string {
  const time = nextMark("time", line.slice(0, 60));
  if (time === undefined || !/^(?:[A-Z][a-z]{2} )?$/.test(line.slice(0, time.start))) return line;
  const afterTime = line.slice(time.end);
  // Docker and kubectl put only the time there, but with more digits than a logger. Syslog has at most six, and
  // its fields look like the beginning of many messages, such as "Using config: ".
  const digits = /\.(\d+)\D*(?:[+-][\d:]+)?$/.exec(line.slice(0, time.end))?.[1]?.length ?? 0;
  const named = streamFields.exec(afterTime) ?? (digits > 6 ? null : syslogFields.exec(afterTime));
  const fields = named?.[0] ?? (digits >= 6 && afterTime.startsWith(" ") ? " " : undefined);
  if (fields === undefined || nextMark("level", fields) !== undefined) return line;
  const rest = afterTime.slice(fields.length);
  const level = rest.startsWith("{") ? undefined : nextMark("level", rest);
  const ownTime = nextMark("time", rest);
  const needsTime = level !== undefined && !(ownTime?.timeMs !== undefined && ownTime.start < level.start);
  return needsTime && !/^\s*at |(Exception|Error): /.test(rest.slice(0, level.start)) ? line : rest;
}

/** Rewrites an entry in JSON as plain lines. Each logging library has its own names for the fields. */
function parseJsonEntry(line: string): readonly string[] {
  let fields: JsonObject;
  try {
    fields = flattened(fieldsOf(JSON.parse(line) as Json));
  } catch {
    return [line];
  }
  // Docker and journald put the server's whole line into one field. That line may be JSON again, so this
  // function and `unwrap` call each other. Each round removes one layer.
  const wrapped = firstField(fields, ["log", "MESSAGE"]);
  if (typeof wrapped === "string") return unwrap(wrapped.trimEnd()).lines;

  const texts = Object.values(fields).filter((value) => typeof value === "string");
  const level = texts.map(levelNamed).find((each) => each !== undefined);
  const stackTrace = stackTraceIn(fields);
  const message =
    messageIn(fields) ?? (level && likeliestMessage(texts.filter((text) => text !== stackTrace)));
  const date = new Date(timeMsIn(fields, texts));
  if (message === undefined || Number.isNaN(date.getTime())) return [line];
  // The thread can show the myid, and which learner an entry is about.
  const named = (pattern: RegExp): string =>
    String(
      Object.entries(fields).find(([name, value]) => pattern.test(name) && typeof value === "string")?.[1] ??
        "",
    );
  const origin = `[${named(/thread(?![._]?id)/i)}] ${named(/logger(?!fqcn)/i) || "json"}`.replaceAll(
    / - |\n/g,
    " ",
  );
  return `${date.toISOString()} ${level ?? "INFO"} ${origin} - ${message}\n${stackTrace}`
    .trimEnd()
    .split("\n");
}

/** Also has the fields of each object in it, as "log.level". */
function flattened(fields: JsonObject): JsonObject {
  const inner = Object.entries(fields).flatMap(([name, value]) =>
    isRecord(value) ? Object.entries(value).map(([key, each]) => [`${name}.${key}`, each]) : [],
  );
  return { ...fields, ...Object.fromEntries(inner) };
}

function firstField(fields: JsonObject, names: readonly string[]): Json | undefined {
  return names.map((name) => fields[name]).find((value) => value !== undefined && value !== null);
}

/** Logback's JsonEncoder writes the template, and the arguments apart from it. */
function messageIn(fields: JsonObject): string | undefined {
  const message = firstField(fields, ["formattedMessage", "message", "msg"]);
  if (typeof message !== "string") return undefined;
  const values = firstField(fields, ["arguments", "args", "parameters"]);
  if (!Array.isArray(values) || message === fields["formattedMessage"]) return message;
  let next = 0;
  return message.replaceAll("{}", (hole) => (next < values.length ? String(values[next++]) : hole));
}

function likeliestMessage(texts: readonly string[]): string | undefined {
  const isName = (text: string): boolean => /^\d{4}-\d\d-\d\d|^[a-z]+\.[\w.$]+$|^\S*\[myid=/.test(text);
  return (
    texts.find((text) => findLandmark(text)?.start === 0) ??
    maxBy(
      texts.filter((text) => !isName(text) && levelNamed(text) === undefined),
      (text) => text.length,
    )
  );
}

/** A smaller timestamp counts seconds. As ms it would be before 1974; as seconds it reaches the year 5138. */
const timestampMsMin = 1e11;

/** NaN if the entry has no valid time. */
function timeMsIn(fields: JsonObject, texts: readonly string[]): number {
  const time = firstField(fields, ["@timestamp", "timestamp", "time", "timeMillis", "ts"]);
  const timeOf = (text: string): number | undefined => {
    const mark = nextMark("time", text);
    return mark?.start === 0 ? mark.timeMs : undefined;
  };
  // Log4j 2 writes {"instant": {"epochSecond": ...}}.
  const seconds = fields["instant.epochSecond"];
  if (seconds !== undefined)
    return 1000 * Number(seconds) + Number(fields["instant.nanoOfSecond"] ?? 0) / 1e6;
  if (time === undefined) return texts.map(timeOf).find((ms) => ms !== undefined) ?? NaN;
  if (typeof time === "string" && !/^[\d.]+$/.test(time)) return timeOf(time) ?? NaN;
  const isInSeconds = Number(time) < timestampMsMin && time !== fields["timeMillis"];
  return isInSeconds ? Math.round(1000 * Number(time)) : Number(time);
}

function stackTraceIn(fields: JsonObject): string {
  const asText = Object.entries(fields).find(
    ([name, value]) =>
      /stack_?trace$|^(exception|thrown|throwable)$/i.test(name) && typeof value === "string",
  );
  return asText
    ? String(asText[1])
    : linesOfThrown(firstField(fields, ["exception", "thrown", "throwable"])).join("\n");
}

/** An exception that logback or Log4j 2 has written as an object. */
function linesOfThrown(thrown: Json | undefined, depth = 0): readonly string[] {
  const {
    className,
    name = className,
    message,
    stepArray,
    extendedStackTrace = stepArray,
    cause,
  } = fieldsOf(thrown);
  if (typeof name !== "string" || depth > 8) return [];
  const frames = (Array.isArray(extendedStackTrace) ? extendedStackTrace : []).map(fieldsOf);
  return [
    `${depth === 0 ? "" : "Caused by: "}${name}${typeof message === "string" ? `: ${message}` : ""}`,
    ...frames.map(
      (frame) =>
        `\tat ${String(frame["className"] ?? frame["class"])}.${String(frame["methodName"] ?? frame["method"])}()`,
    ),
    ...linesOfThrown(cause, depth + 1),
  ];
}
