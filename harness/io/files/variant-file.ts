import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { z } from "zod";
import { completeParameters, placeOfError, shownPath } from "../../../checkers/models/index.ts";
import {
  InputError,
  addVariant,
  isRecord,
  locatingErrors,
  messageOf,
  variantIn,
  type ModelDefinition,
  type PartShape,
  type Variant,
  type VariantShape,
} from "../../../model/index.ts";
import { hintOfNames } from "../terminal/names.ts";
import { importModule } from "./import-module.ts";
import { fields, firstIssue } from "./json-file.ts";

/** A user's variant, after its file has run. */
export interface VariantFile {
  readonly variant: Variant;
  /** The definition that was given, with this variant. */
  readonly definition: ModelDefinition;
  /** The URL from which other threads can import it. */
  readonly code: string;
  /** The SHA-256 of the file, and of the files that it imports. */
  readonly hash: string;
}

/**
 * Executes a user's file, and adds the variant that it exports to a definition, under `name`. Throws
 * InputError if the variant does not fit.
 */
export async function importVariant(
  definition: ModelDefinition,
  file: string,
  name: string = file,
): Promise<VariantFile> {
  const path = shownPath(resolve(file));
  const { exported, code, sourceText } = await importModule(resolve(file), "a variant");
  const variant = validVariant(variantIn(exported), definition.variability?.shape ?? {}, path);
  locatingErrors(path, () => completeParameters(definition, variant.parameters ?? {}));
  const hash = createHash("sha256").update(sourceText).digest("hex");
  return { variant, definition: addVariant(definition, name, variant), code, hash };
}

/**
 * For a run: makes an error in one of the variant's functions name the user's file and line. In an
 * exploration, the engine does that.
 */
export function withLocatedErrors<Parts extends object>(parts: Parts, file: string): Parts {
  const located = (part: unknown): unknown => {
    if (typeof part !== "function") return isRecord(part) ? withLocatedErrors(part, file) : part;
    return (...given: unknown[]): unknown => {
      try {
        return part.apply(parts, given);
      } catch (error) {
        throw new InputError(
          `${placeOfError(error) ?? file}: ${messageOf(error)}`,
          "correct the variant",
          error,
        );
      }
    };
  };
  return Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, located(part)])) as Parts;
}

const declaration = {
  summary: z.string().exactOptional(),
  source: z.string().exactOptional(),
  parameters: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])).exactOptional(),
  holds: z.boolean().exactOptional(),
  property: z.string().exactOptional(),
  alone: z.boolean().exactOptional(),
  leavesOut: z.array(z.string()).exactOptional(),
  adds: schemaOf("function").exactOptional(),
};

function validVariant(value: unknown, shape: VariantShape, path: string): Variant {
  const hint = `expected export default { ${["summary", ...Object.keys(shape), "adds"].join(", ")} }, or some of these; see docs/variants.md`;
  if (!isRecord(value)) throw new InputError(`${path}: exports no variant`, hint);
  const parsed = fields({ ...schemasOf(shape), ...declaration }).safeParse(value);
  if (!parsed.success) throw new InputError(`${path}: ${firstIssue(parsed.error)}`, hint);
  const variant = value as Variant;
  if (variant.alone === true && variant.property === undefined)
    throw new InputError(`${path}: 'alone' needs a 'property'`, "name the one property to check");
  return variant;
}

function schemasOf(shape: VariantShape): z.ZodRawShape {
  return Object.fromEntries(
    Object.entries(shape).map(([name, part]) => [name, schemaOf(part).exactOptional()]),
  );
}

function schemaOf(shape: PartShape): z.ZodType {
  if (shape === "function") return z.custom((value) => typeof value === "function", "expected a function");
  if (shape === "objects") return z.array(z.object({}));
  if ("parts" in shape) return fields(schemasOf(shape.parts));
  const names = "oneOf" in shape ? shape.oneOf : shape.someOf;
  const name = z.enum(names, {
    error: ({ input }) => `unknown value '${String(input)}'; ${hintOfNames(String(input), names)}`,
  });
  return "oneOf" in shape ? name : z.array(name);
}
