import { maxBy } from "../../../support/collections.ts";
import { type EntryHead, type LogLevel, headOf, marksIn, nextMark } from "./marks.ts";

/* For a line whose layout nothing shows: it has no landmark nearby, or comes from another program. */

/** A level that stands further to the right is a part of a message. */
const levelColumnMax = 250;

/** Undefined for a line that has neither a time at its beginning, nor a time and a level. */
export function guessHead(line: string): EntryHead | undefined {
  const level = nextMark("level", line.slice(0, levelColumnMax));
  if (level === undefined) {
    const time = nextMark("time", line.slice(0, levelColumnMax));
    if (time === undefined || !/^\[?$/.test(line.slice(0, time.start))) return undefined;
    return headOf([time], line.slice(time.end).replace(/^\]/, "").trim());
  }
  const before = marksIn(line.slice(0, level.start), ["time"]);
  const after = before.length === 0 && level.start <= 1 ? nextMark("time", line, level.end) : undefined;
  const isNext = after !== undefined && /^\W*(\[.*\]\W*)?$/.test(line.slice(level.end, after.start));
  if (before.length === 0 && !isNext) return undefined;

  return headOf(
    isNext ? [level, after] : [...before, level],
    messageIn(line.slice((isNext ? after : level).end)),
  );
}

/** `rest` follows the time and the level. Among columns, the message has most words. */
function messageIn(rest: string): string {
  if (/^ *\| /.test(rest)) return maxBy(rest.split(" | "), (column) => column.trim().split(" ").length)!;
  const whole = withoutLogger(rest);
  const afterFields = whole.replace(leadingFields, "");
  // With the logger at its end, a dash is a part of the message.
  if (whole !== rest) return afterFields;
  const hasLogger = /\.[A-Z][\w$]*:? $/.test(whole.slice(0, whole.length - afterFields.length));
  const dash = hasLogger ? /^(?:\S+ +){0,2}?--? (.*)/ : /(?:^| )--? (.*)/;
  return dash.exec(afterFields)?.[1] ?? afterFields;
}

/** Fields in brackets, and the name of a class. */
const leadingFields =
  /^\]?[\s|]*(?:(?:\[.*?\]|\(.*?\)) +)*(?:(?:[a-z]\w*\.)+[A-Z][\w$]*(?<!Exception|Error):? )?/;

/** Removes a logger's name in parentheses at the end, and a thread after that. */
export function withoutLogger(message: string): string {
  return message.includes(" (") ? message.replace(/ \((?:[\w$]+\.)+[\w$]+\)(?: \[.*\])?\s*$/, "") : message;
}

/** Where a time, or a line of a stack trace, begins after the few words that a collector has added. */
const afterPrefix =
  /^(?:[\w./[\]-]+\s+){0,3}?(?=\[?\d{4}-\d\d-\d\d[T ]\d\d:|at [\w$./<>]+\(|\.\.\. \d|Caused by: |Exception in thread |(?:[a-z][\w$]*\.)+[\w$]*(?:Exception|Error)\b)/;
const wordsOfTrouble =
  /\b(no|not|cannot|unable|too|took|denied|missing|invalid|killed|than)\b|n't\b|error|exception|fail|refus|exceed|unexpected|unrecogni[sz]ed|unreasonable|mismatch|corrupt|timed? ?out|in use|read-only file|fault\b(?<!default)/i;

/** For a message without a level. */
export function levelByWords(message: string): LogLevel {
  return wordsOfTrouble.test(message) ? "WARN" : "INFO";
}

/** Reads a line of an excerpt, which may have lost its time and its level, or gained quotation marks. */
export function readPasted(line: string): { readonly text: string; readonly head: EntryHead | undefined } {
  const text = line.replace(/^[\s>`]+/, "");
  if (text === "" || afterPrefix.test(text)) {
    const rest = text.replace(afterPrefix, "");
    return { text: rest, head: guessHead(rest) };
  }
  const level = nextMark("level", text);
  if (level === undefined)
    return {
      text,
      head: { timeMs: undefined, level: levelByWords(text), isLevelGuessed: true, message: text },
    };
  // Otherwise a dash within the message would be taken for its beginning.
  const hasNoFields = level.start === 0 && /^ \w+ \w/.test(text.slice(level.end));
  return {
    text,
    head: hasNoFields ? headOf([level], text.slice(level.end + 1)) : guessHead(`00:00:00 ${text}`),
  };
}
