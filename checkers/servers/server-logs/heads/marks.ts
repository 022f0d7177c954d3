/* A *mark* is a time or a level. Every layout has some before the message, in any order and any notation. */

const levels = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"] as const;
export type LogLevel = (typeof levels)[number];

export interface EntryHead {
  /** In ms since 1970; undefined if the layout has no whole date. A time without a zone counts as UTC. */
  readonly timeMs: number | undefined;
  readonly level: LogLevel | undefined;
  /** True if the line has no level, so that its words have decided. */
  readonly isLevelGuessed?: true;
  /** Without time, thread and class. */
  readonly message: string;
}

export type MarkKind = "time" | "level" | "lower-case level";

export interface Mark {
  readonly kind: MarkKind;
  readonly start: number;
  readonly end: number;
  readonly timeMs?: number | undefined;
  readonly level?: LogLevel | undefined;
}

const months = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

/** Three numbers, of which the month may be a name; eight digits; or a month's name first, without a year. */
const date = String.raw`\d{1,4}[-/.]\d\d?[-/.]\d{2,4}|\d\d?[-/ ][A-Z][a-z]{2}[-/ ]\d{2,4}|[A-Z][a-z]{2} +\d\d?(?:,? \d{4})?|\d{8}`;
const timeOfDay = String.raw`(\d\d?):(\d\d):(\d\d)(?:[,.](\d{1,9})|:(\d{3})\b)?( [AP]M\b)?`;
const zone = String.raw`Z\b| ?[+-]\d\d:?\d\d\b| UTC\b`;
/** The second form counts the ms since 1970. */
const time = String.raw`(?<![\w:.])(?:(?:(${date})(?:[T_:-]|,? +))?${timeOfDay}(${zone})?|(1\d{12})\b)`;

const levelWords = [...levels, "WARNING", "SEVERE"].join("|");

const patterns: { readonly [kind in MarkKind]: RegExp } = {
  time: new RegExp(time, "g"),
  level: new RegExp(String.raw`\b(?:${levelWords})\b`, "g"),
  "lower-case level": new RegExp(String.raw`(?<![\w./])(?:${levelWords.toLowerCase()})\b(?!\.)`, "g"),
};

/** The first mark of this kind at or after `from`. */
export function nextMark(kind: MarkKind, text: string, from: number = 0): Mark | undefined {
  const pattern = patterns[kind];
  pattern.lastIndex = from;
  const match = pattern.exec(text);
  if (match === null) return undefined;
  const place = { kind, start: match.index, end: pattern.lastIndex };
  return kind === "time" ? { ...place, timeMs: timeMsOf(match) } : { ...place, level: levelNamed(match[0]) };
}

/** All marks of these kinds, in their order. */
export function marksIn(text: string, kinds: readonly MarkKind[]): readonly Mark[] {
  const marks: Mark[] = [];
  for (const kind of kinds)
    for (let mark = nextMark(kind, text); mark !== undefined; mark = nextMark(kind, text, mark.end))
      marks.push(mark);
  return marks.sort((a, b) => a.start - b.start);
}

/** Later marks are the server's own, and earlier ones a collector's. */
export function headOf(marks: readonly Mark[], message: string): EntryHead {
  return {
    timeMs: marks.findLast(({ timeMs }) => timeMs !== undefined)?.timeMs,
    level: marks.findLast(({ level }) => level !== undefined)?.level,
    message,
  };
}

/** Also for the names of java.util.logging. */
export function levelNamed(word: string): LogLevel | undefined {
  const name = word.toUpperCase().replace("WARNING", "WARN").replace("SEVERE", "ERROR");
  return levels.find((level) => level === name);
}

function timeMsOf(match: RegExpExecArray): number | undefined {
  const [, day, hours, minutes, seconds, fraction, ms, half, offset = "", sinceEpoch] = match;
  if (sinceEpoch !== undefined) return Number(sinceEpoch);
  if (day === undefined) return undefined;
  if (day !== lastDay.text) lastDay = { text: day, ms: dayMsOf(day) };
  if (lastDay.ms === undefined) return undefined;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half === " PM" ? 12 : 0);
  const [, sign, zoneHours = 0, zoneMinutes = 0] = /([+-])(\d\d):?(\d\d)/.exec(offset) ?? [];
  const aheadMinutes = (sign === "-" ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes));
  const wholeSeconds = 60 * (60 * hour + Number(minutes) - aheadMinutes) + Number(seconds);
  return lastDay.ms + 1000 * wholeSeconds + Number((fraction ?? ms ?? "").padEnd(3, "0").slice(0, 3));
}

/** Most lines have the date of the one before. */
let lastDay: { readonly text: string; readonly ms: number | undefined } = { text: "", ms: undefined };

function dayMsOf(text: string): number | undefined {
  const parts = /^\d{8}$/.test(text)
    ? [text.slice(0, 4), text.slice(4, 6), text.slice(6)]
    : text.split(/\W+/);
  if (parts.length < 3) return undefined;
  const numbers = parts.map((part) => months.indexOf(part.toLowerCase()) + 1 || Number(part));
  const [year, month, day] = orderOf(text, parts).map((at) => numbers[at]!) as [number, number, number];
  if (!(month >= 1 && month <= 12 && day >= 1 && day <= 31)) return undefined;
  return Date.UTC(year < 100 ? 2000 + year : year, month - 1, day);
}

/** The positions of the year, the month and the day. */
function orderOf(text: string, [first = "", second = "", third = ""]: readonly string[]): readonly number[] {
  if (/\D/.test(first)) return [2, 0, 1];
  if (/\D/.test(second)) return [2, 1, 0];
  if (third.length < 4) return [0, 1, 2];
  // Slashes are usual where the month comes first.
  return text.includes("/") && Number(first) <= 12 ? [2, 0, 1] : [2, 1, 0];
}
