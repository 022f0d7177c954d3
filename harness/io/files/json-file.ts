import { readFileSync } from "node:fs";
import { InvalidArgumentError } from "commander";
import { parse, printParseErrorCode, type ParseError } from "jsonc-parser";
import { z } from "zod";
import { InputError, messageOf } from "../../../model/index.ts";
import { hintOfNames } from "../terminal/names.ts";

/**
 * Reads a JSON file that a user named. Throws InputError with file, line and column if it cannot be read or
 * is not valid JSON. `hint` says what was expected.
 */
export function readJsonFile(path: string, hint: string): unknown {
  return parseJson(readTextFile(path, hint), path, hint);
}

/** Reads a file that a user named. Throws InputError if it cannot be read. */
export function readTextFile(path: string, hint: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new InputError(`${path}: cannot be read: ${messageOf(error)}`, hint, error);
  }
}

/** Parses JSON from a user. Throws InputError with line and column. `where` names the source. */
function parseJson(text: string, where: string, hint: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    const { place, reason } = complaintAbout(text);
    throw new InputError(`${where}:${place}: is not valid JSON: ${reason}`, hint, error);
  }
}

/**
 * The position at which a text stops being valid JSON, as "line:column", and the reason. JSON.parse does not
 * always report the position.
 */
function complaintAbout(text: string): { readonly place: string; readonly reason: string } {
  const errors: ParseError[] = [];
  parse(text, errors, { disallowComments: true });
  const [first] = errors;
  const before = text.slice(0, first?.offset ?? text.length);
  const words = first === undefined ? "not JSON" : printParseErrorCode(first.error);
  return {
    place: `${before.split("\n").length}:${before.length - before.lastIndexOf("\n")}`,
    // "CommaExpected" becomes "comma expected".
    reason: words.replaceAll(/([a-z])([A-Z])/g, "$1 $2").toLowerCase(),
  };
}

/** A schema for an object with these keys. Reports any other key by name. */
export function fields<Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$strict> {
  const keys = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code !== "unrecognized_keys") return undefined;
      const unknown = String((issue as { keys?: readonly string[] }).keys?.[0]);
      return `unknown key '${unknown}'; ${hintOfNames(unknown, keys)}`;
    },
  });
}

/** "runs[0].workloads[1]: expected ..., got ...": the first problem that a schema reports, with its path. */
export function firstIssue(error: z.ZodError): string {
  const issue = error.issues[0];
  if (issue === undefined) return "has the wrong form";
  const path = pathOf(issue.path);
  return path === "" ? issue.message : `${path}: ${issue.message}`;
}

function pathOf(path: readonly PropertyKey[]): string {
  return path
    .map((key, i) => (typeof key === "number" ? `[${key}]` : `${i === 0 ? "" : "."}${String(key)}`))
    .join("");
}

/**
 * The list that an option gives: as a value, as JSON, or as the name of a file. `where` names the file, or
 * else the option.
 */
export function readList(
  given: unknown,
  option: string,
  hint: string,
): { readonly value: unknown; readonly where: string } {
  if (typeof given !== "string") return { value: given, where: option };
  if (given.trimStart().startsWith("[")) return { value: parseJson(given, option, hint), where: option };
  return { value: readJsonFile(given, hint), where: given };
}

/** A schema for a text that one of the command line's parsers reads, such as a duration. */
export function parsedText<T>(parse: (text: string) => T): z.ZodType<T, string> {
  return z.string().transform((given, context): T => {
    try {
      return parse(given);
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      context.issues.push({ code: "custom", message: error.message, input: given });
      return z.NEVER;
    }
  });
}
