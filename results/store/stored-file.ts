import { readFileSync } from "node:fs";
import { withIncidents } from "../../checkers/verdicts/incidents/index.ts";
import { type StoredFormatName, type StoredSchema, readStored } from "../../model/formats/index.ts";
import { InputError, type Json, messageOf } from "../../model/index.ts";
import { verdictSchema } from "../schemas/verdict.ts";

/** Reads a JSON file of results, which any release may have written. Throws InputError with this hint. */
export function readStoredFile<Value>(
  format: StoredFormatName,
  path: string,
  schema: StoredSchema<Value>,
  hint: string,
): Value {
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    const problem =
      error instanceof SyntaxError
        ? "is not valid JSON, and may be damaged"
        : `cannot be read: ${messageOf(error)}`;
    throw new InputError(`${path}: ${problem}`, hint, error);
  }
  return readStored(format, content, { where: path, hint, schema, withIncidents: groupIfValid });
}

/** The file's schema reports verdicts that are not valid. */
function groupIfValid(verdicts: Json): Json {
  const parsed = verdictSchema.array().safeParse(verdicts);
  return parsed.success ? (withIncidents(parsed.data) as unknown as Json) : verdicts;
}
