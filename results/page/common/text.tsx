import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";

const charactersMax = 300;
/** A value between backticks. A backtick in the middle of a word belongs to the data, and stays visible. */
const quoted = /(?<=^|[\s(])`([^`]+)`(?=$|[\s,;:.)])/;

/**
 * Untrusted text from a history, a server or a path. Invisible characters and those that change the writing direction are
 * shown as code points, and long text is folded.
 */
export function Data({
  text,
  max = charactersMax,
  isSentence = false,
}: {
  readonly text: string;
  /** Characters that are shown before the reader asks for more. */
  readonly max?: number;
  /** A checker's sentence puts values between backticks. They are shown as code. */
  readonly isSentence?: boolean;
}): ComponentChild {
  const [isWhole, setWhole] = useState(false);
  const isLong = text.length > max;
  const shown = visible(isLong && !isWhole ? text.slice(0, max) : text);
  return (
    <bdi class="data">
      {isSentence
        ? shown.split(quoted).map((piece, i) => (i % 2 === 0 ? piece : <code key={i}>{piece}</code>))
        : shown}
      {isLong ? (
        <button type="button" onClick={() => setWhole(!isWhole)}>
          {isWhole ? "less" : `… ${text.length - max} more characters`}
        </button>
      ) : null}
    </bdi>
  );
}

/** Replaces control characters, direction marks and other invisible characters with their code points: "<U+202E>". */
export function visible(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Co}\p{Cs}\u2028\u2029]/gu, (character) =>
    character === "\n" || character === "\t"
      ? character
      : `<U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}>`,
  );
}
