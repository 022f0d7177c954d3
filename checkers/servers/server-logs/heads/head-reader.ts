import { guessHead, levelByWords, readPasted } from "./guess.ts";
import { findLandmark, firstMessage } from "./landmarks.ts";
import { type Layout, learnLayout, readHead } from "./layout.ts";
import { type EntryHead, nextMark } from "./marks.ts";
import { unwrap } from "./wrappers.ts";

/** A line is the server's if it has the layout of its landmarks. Undefined if no layout tells. */
export type Writer = "server" | "other" | undefined;

/** A line of a log. One line of JSON can give several with one number. */
export interface HeadedLine {
  /** From 1. */
  readonly number: number;
  readonly text: string;
  /** Undefined unless it begins an entry. */
  readonly head: EntryHead | undefined;
  readonly writer: Writer;
}

/** This bounds the time and the memory for one line. */
const charactersMax = 2000;

/** A start takes about 200 lines, so these also have other threads than the main one. */
const calibrationLines = 1000;

/** No entry begins like this, whatever marks follow. */
const stackTraceLine =
  /^\s*(?:at |Caused by: |Suppressed: |Exception in thread |(?:[a-z][\w$]*\.)+[\w$]*(?:Exception|Error)\b)/;

type NumberedLine = Pick<HeadedLine, "number" | "text">;

/**
 * Finds the time, the level and the message in the lines of a log, in any layout. It holds the first lines of
 * each process back, until it has learned their layout (layout.ts). So call `end` after the last line.
 */
export class HeadReader {
  readonly #take: (line: HeadedLine) => void;
  readonly #isPasted: boolean;
  #layout: Layout | undefined;
  /** True if the layout has a line break between the marks and the message. */
  #spansTwoLines = false;
  #firstHalf: NumberedLine | undefined;
  /** Undefined while the layout is known. */
  #held: NumberedLine[] | undefined = [];
  #number = 0;

  /** `isPasted` is for an excerpt, whose lines may have lost their times and levels. */
  constructor(take: (line: HeadedLine) => void, isPasted: boolean = false) {
    this.#take = take;
    this.#isPasted = isPasted;
  }

  write(raw: string): void {
    this.#number++;
    for (const whole of unwrap(raw).lines) {
      const line = { number: this.#number, text: whole.slice(0, charactersMax) };
      if (line.text.includes(firstMessage)) this.#beginProcess();
      if (this.#held === undefined) this.#emit(line);
      else if (this.#held.push(line) >= calibrationLines) this.#release();
    }
  }

  end(): void {
    this.#release();
    if (this.#firstHalf !== undefined) this.#emitWhole(this.#firstHalf);
    this.#firstHalf = undefined;
  }

  /** The lines before the first landmark wait for the layout of those after it. */
  #beginProcess(): void {
    if (this.#held?.some(({ text }) => findLandmark(text) !== undefined && !text.includes(firstMessage)))
      this.#release();
    this.#held ??= [];
  }

  #release(): void {
    const held = this.#held ?? [];
    const texts = held.map(({ text }) => text);
    const layout = learnLayout(texts, this.#layout);
    if (layout !== this.#layout) this.#spansTwoLines = false;
    this.#layout = layout;
    if (layout === undefined) {
      const pairs = texts.flatMap((text, at) =>
        endsWithMark(text) ? `${text} ${texts[at + 1]?.trim()}` : [],
      );
      this.#layout = learnLayout(pairs, undefined);
      this.#spansTwoLines = this.#layout !== undefined;
    }
    this.#held = this.#layout === undefined ? [] : undefined;
    for (const line of held) this.#emit(line);
  }

  #emit(line: NumberedLine): void {
    const first = this.#firstHalf;
    this.#firstHalf =
      first === undefined && this.#spansTwoLines && endsWithMark(line.text) ? line : undefined;
    if (first !== undefined) this.#emitWhole({ ...first, text: `${first.text} ${line.text.trim()}` });
    else if (this.#firstHalf === undefined) this.#emitWhole(line);
  }

  #emitWhole({ number, text: line }: NumberedLine): void {
    const layout = this.#layout;
    const rest = layout !== undefined && line.startsWith(layout.lead) ? line.slice(layout.lead.length) : line;
    const isStack = stackTraceLine.test(rest);
    const ownHead = isStack || layout === undefined ? undefined : readHead(layout, line);
    const head = isStack ? undefined : (ownHead ?? guessHead(line));
    if (head === undefined && this.#isPasted)
      return this.#take({ number, ...readPasted(rest), writer: undefined });
    if (head === undefined) return this.#take({ number, text: rest, head, writer: "other" });

    const lacksLevel = head.level === undefined && layout?.marks.every((kind) => kind === "time") === true;
    this.#take({
      number,
      text: line,
      head: lacksLevel ? { ...head, level: levelByWords(head.message), isLevelGuessed: true } : head,
      writer: layout && (ownHead === undefined ? "other" : "server"),
    });
  }
}

function endsWithMark(line: string): boolean {
  const level = nextMark("level", line);
  return level !== undefined && /^\W*$/.test(line.slice(level.end));
}
