import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import {
  definitionsOf,
  shownPath,
  traceOf,
  type Counterexample,
  type Trace,
} from "../../../checkers/models/index.ts";
import { InputError, type Model, type ModelDefinition } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { importModule } from "../../io/files/import-module.ts";
import type { VariantFile } from "../../io/files/variant-file.ts";
import { hintOfNames, splitModuleName } from "../../io/terminal/names.ts";
import { isModule } from "../../../model/command-words.ts";

/** A definition, and where to load it from again. */
export interface FoundModel {
  readonly definition: ModelDefinition;
  /** The URL of the module's file; null for a built-in model. */
  readonly module: string | null;
  /** The URL from which workers import the module. */
  readonly code: string | null;
  /** The text of the module and of the files that were bundled with it. */
  readonly sourceText?: string;
  /** Present if `definition` has a variant from a user's file. */
  readonly variantFile?: VariantFile;
}

/** Adds the variant, if its name is that of a file. Throws InputError. */
export async function withVariantFile(found: FoundModel, variant: string | undefined): Promise<FoundModel> {
  if (variant === undefined || !isModule(variant)) return found;
  if (Object.hasOwn(found.definition.variants ?? {}, variant)) return found;
  const { importVariant } = await import("../../io/files/variant-file.ts");
  const variantFile = await importVariant(found.definition, variant);
  return { ...found, definition: variantFile.definition, variantFile };
}

/** The trace of a path, with the files that its model has come from. */
export function traceFor(found: FoundModel, model: Model<unknown>, path: Counterexample): Trace {
  const trace = traceOf(model, found.module, path);
  return found.variantFile === undefined ? trace : { ...trace, variantHash: found.variantFile.hash };
}

/**
 * The model with this name, or the one that a module exports: `./my-model.js`, or `./my-model.js#name` for
 * one of several. Throws InputError if there is none.
 */
export async function loadModel(name: string): Promise<FoundModel> {
  const knownDefinition = models.find((model) => model.name === name);
  if (knownDefinition !== undefined) return { definition: knownDefinition, module: null, code: null };
  if (!isModule(name)) {
    const names = models.map((model) => model.name);
    throw new InputError(`unknown model '${name}'`, `${hintOfNames(name, names)}; or a file: ./my-model.js`);
  }
  const { file, wanted } = splitModuleName(name);
  return loadModule(resolve(file), wanted);
}

/**
 * The definition of that name in a file; the only one if no name is given. Throws InputError if there is
 * none.
 */
export async function loadModule(file: string, wanted: string | undefined): Promise<FoundModel> {
  const path = shownPath(file);
  const { exported, code, sourceText } = await importModule(file, "a model");
  return {
    definition: definitionIn(exported, path, wanted),
    module: pathToFileURL(file).href,
    code,
    sourceText,
  };
}

const example = 'export const myModel = { kind: "model", name: "my-model", summary, parameters, build }';

function definitionIn(module: unknown, path: string, wanted: string | undefined): ModelDefinition {
  const definitions = definitionsOf(module);
  const fittingDefinitions =
    wanted === undefined ? definitions : definitions.filter((definition) => definition.name === wanted);
  const [first, second] = fittingDefinitions;
  if (first === undefined) {
    const what = wanted === undefined ? "no model" : `no model '${wanted}'`;
    const others = definitions.map((definition) => definition.name).join(", ");
    throw new InputError(
      `${path}: exports ${what}`,
      others === "" ? `expected: ${example}` : `it exports: ${others}`,
    );
  }
  if (second !== undefined) {
    throw new InputError(
      `${path}: exports several models`,
      `choose one: ${definitions.map((definition) => `${path}#${definition.name}`).join(", ")}`,
    );
  }
  return first;
}
