import { styleText } from "node:util";

type Style = Parameters<typeof styleText>[0];

/** The words with which lines begin, and their styles. Colour only repeats what the word says. */
const styles: readonly (readonly [RegExp, Style])[] = [
  [/^(?:VIOLATED(?= )|violated:)/, ["bold", "red"]],
  [/^(?:DEFECT(?= )|known-defect:)/, ["bold", "magenta"]],
  [/^(?:unknown(?:(?= {2})|:)|warning(?= {2}))/, ["bold", "yellow"]],
  [/^holds:/, ["bold", "green"]],
  [/^(?:holds|found)(?= {2})/, "green"],
  [/^(?:skipped|not checked|coverage(?!  reached))(?= {2})/, "yellow"],
  [/^(?:report|open|next|again):/, "cyan"],
  [/^ {0,2}\d+\.(?= )/, "dim"],
];

/** Colours the first word of a line, if the stream is a terminal. Node looks at `NO_COLOR` and `TERM`. */
export function coloured(line: string, stream: NodeJS.WriteStream): string {
  if (!stream.isTTY || !stream.hasColors()) return line;
  const [pattern, style] = styles.find(([each]) => each.test(line)) ?? [];
  return pattern === undefined
    ? line
    : line.replace(pattern, (word) => styleText(style!, word, { validateStream: false }));
}
