import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";

const charactersMax = 300;
/** The button that unfolds a text is about this long, so hiding less would save no room. */
const hiddenCharactersMin = 20;
/** A value between backticks. A backtick in the middle of a word belongs to the data, and stays visible. */
const quoted = /(?<=^|[\s(])`([^`]+)`(?=$|[\s,;:.)])/;

/**
 * Untrusted text from a history, a server or a path. Invisible characters and those that change the writing
 * direction are shown as code points, and long text is folded.
 */
export function Data({
  text,
  max = charactersMax,
  isSentence = false,
  marked = [],
}: {
  readonly text: string;
  /** Characters that are shown before the reader asks for more. */
  readonly max?: number;
  /** A checker's sentence puts values between backticks. They are shown as code. */
  readonly isSentence?: boolean;
  /** Words that are highlighted: what a violation is about. */
  readonly marked?: readonly string[];
}): ComponentChild {
  const [isWhole, setWhole] = useState(false);
  const isLong = text.length >= max + hiddenCharactersMin;
  const shown = visible(isLong && !isWhole ? text.slice(0, max) : text);
  return (
    <bdi class="data">
      {isSentence
        ? shown.split(quoted).map((piece, i) => (i % 2 === 0 ? piece : <code key={i}>{piece}</code>))
        : splitAt(shown, marked).map((piece, i) => (i % 2 === 0 ? piece : <mark key={i}>{piece}</mark>))}
      {isLong ? (
        <button type="button" onClick={() => setWhole(!isWhole)}>
          {isWhole ? "less" : `… ${text.length - max} more characters`}
        </button>
      ) : null}
    </bdi>
  );
}

/** Whether a text contains one of these words. "1:2" is not in "1:23". */
export function mentions(text: string, words: readonly string[]): boolean {
  return splitAt(text, words).length > 1;
}

/** The pieces of a text. Every second one is one of the words. */
function splitAt(text: string, words: readonly string[]): readonly string[] {
  const escaped = words.filter((word) => word !== "").map((word) => RegExp.escape(word));
  if (escaped.length === 0) return [text];
  // A word must not be part of a longer name or zxid: "n-1" is not in "n-12", and "1" is not in "1:2".
  return text.split(new RegExp(`(?<![\\w:-])(${escaped.join("|")})(?![\\w-]|:\\d)`));
}

/**
 * Replaces control characters, direction marks and other invisible characters with their code points:
 * "<U+202E>".
 */
export function visible(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Co}\p{Cs}\u2028\u2029]/gu, (character) =>
    character === "\n" || character === "\t"
      ? character
      : `<U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}>`,
  );
}
