import { closeSync, openSync, readSync } from "node:fs";
import { InvalidArgumentError } from "commander";
import { z } from "zod";
import { InputError, messageOf } from "../../../model/index.ts";
import { decodeText } from "../../../model/text.ts";
import { hintOfNames } from "../terminal/names.ts";
import { parseJson } from "./parse-json.ts";

/**
 * Reads a JSON file that a user named. Throws InputError with file, line and column if it cannot be read or
 * is not valid JSON. `hint` says what was expected.
 */
export function readJsonFile(path: string, hint: string): unknown {
  return parseJson(readTextFile(path, hint), path, hint);
}

const fileMiBMax = 64;
/** One for all files, because each new one of this size starts a garbage collection. */
let buffer: Buffer | undefined;

/** Reads a file that a user named. Throws InputError if it cannot be read, or is too large. */
export function readTextFile(path: string, hint: string): string {
  // A pipe or a device has no size, and may have no end. Untouched pages of this buffer cost nothing.
  buffer ??= Buffer.allocUnsafeSlow(fileMiBMax * 2 ** 20 + 1);
  let length = 0;
  try {
    const descriptor = openSync(path, "r");
    try {
      for (let read = -1; read !== 0; length += read) read = readSync(descriptor, buffer.subarray(length));
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    throw new InputError(`${path}: cannot be read: ${messageOf(error)}`, hint, error);
  }
  if (length === buffer.length) throw new InputError(`${path}: is larger than ${fileMiBMax} MiB`, hint);
  return decodeText(buffer.subarray(0, length));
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
