import { columnsMax } from "../../terminal/story.ts";

/** Steps in a row, or another line of a path. */
interface Line {
  readonly steps?: readonly [first: string, last: string];
  readonly text: string;
}

/** The width of "11-14. " */
const labelWidth = 7;

/** Joins steps in a row that one server or client takes, as far as they fit on a line: "4-5. s2 processes DIFF 1:2, COMMIT 1:2". */
export function joinSteps(lines: readonly string[]): readonly string[] {
  const joined: Line[] = [];
  for (const line of lines) {
    const [, step, text = line] = /^ *(\d+)\. (.*)/.exec(line) ?? [];
    const last = joined.at(-1);
    const both = Number(step) === Number(last?.steps?.[1]) + 1 ? join(last!.text, text) : undefined;
    if (both !== undefined && labelWidth + both.length <= columnsMax)
      joined[joined.length - 1] = { steps: [last!.steps![0], step!], text: both };
    else joined.push(step === undefined ? { text } : { steps: [step, step], text });
  }
  if (joined.length === lines.length) return lines;
  return joined.map(({ steps, text }) =>
    steps === undefined ? `  ${text}` : `${[...new Set(steps)].join("-")}. `.padStart(labelWidth) + text,
  );
}

/** Undefined unless both sentences are about the same subject. */
function join(first: string, second: string): string | undefined {
  const [, subject, verb, rest] = /^([a-z]+\d+) ([a-z]+) (.*)/.exec(second) ?? [];
  if (subject === undefined || !first.startsWith(`${subject} `)) return undefined;
  // "It" could mean the other server.
  if (first.includes(", which ") || first.startsWith(`${subject} and `)) return undefined;
  const isList = first.startsWith(`${subject} ${verb} `) && !/[.;]|, and /.test(first);
  return isList ? `${first}, ${rest}` : `${first.replace(/\.$/, "")}. It ${verb} ${rest}`;
}
