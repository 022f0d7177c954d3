import { printParseErrorCode, visit } from "jsonc-parser";
import { InputError } from "../../../model/index.ts";

/** Schemas and checkers follow a value by recursion. */
const jsonDepthMax = 1000;

/** A list or an object whose end has not been read yet. The keys of a list are its indexes. */
interface Container {
  readonly values: Map<string | number, unknown>;
  /** Of an object's next value. */
  key?: string;
}

/**
 * Parses JSON that a person has written, so it may have comments and trailing commas. Throws InputError with
 * line and column, also for a repeated key: one of its values would be lost. `where` names the source.
 */
export function parseJson(text: string, where: string, hint: string): unknown {
  return parse(text, where, hint, false);
}

/** The same for any number of values in a row. The items of a list need no commas either. */
export function parseJsonSequence(text: string, where: string, hint: string): readonly unknown[] {
  return parse(`[\n${text}\n]`, where, hint, true) as unknown[];
}

function parse(text: string, where: string, hint: string, isSequence: boolean): unknown {
  const firstLine = isSequence ? 0 : 1;
  const open: Container[] = [{ values: new Map() }];
  const refuse = (line: number, column: number, problem: string): never => {
    throw new InputError(`${where}:${line + firstLine}:${column + 1}: ${problem}`, hint);
  };
  const begin = (_offset: number, _length: number, line: number, column: number): void => {
    if (open.length > jsonDepthMax)
      refuse(line, column, `has more than ${jsonDepthMax} nested lists or objects`);
    open.push({ values: new Map() });
  };
  const add = (value: unknown): void => {
    const { values, key = values.size } = open.at(-1)!;
    values.set(key, value);
  };

  visit(
    text,
    {
      onObjectBegin: begin,
      onArrayBegin: begin,
      onObjectProperty(key, _offset, _length, line, column) {
        if (open.at(-1)!.values.has(key)) refuse(line, column, `the key ${JSON.stringify(key)} is repeated`);
        open.at(-1)!.key = key;
      },
      onLiteralValue: add,
      onObjectEnd: () => add(Object.fromEntries(open.pop()!.values)),
      onArrayEnd: () => add([...open.pop()!.values.values()]),
      onError(error, offset, _length, line, column) {
        // The last bracket of a sequence is not the user's, so the error belongs to the line before it.
        if (isSequence && offset >= text.length - 1)
          refuse(line - 1, 0, "is not valid JSON: its brackets or braces do not match, or it ends too early");
        const isInList = open.at(-1)!.key === undefined;
        if (isSequence && isInList && printParseErrorCode(error) === "CommaExpected") return;
        // "CommaExpected" becomes "comma expected".
        const reason = printParseErrorCode(error).replaceAll(/([a-z])([A-Z])/g, "$1 $2");
        refuse(line, column, `is not valid JSON: ${reason.toLowerCase()}`);
      },
    },
    { allowTrailingComma: true },
  );
  return open[0]!.values.get(0);
}
