import type { ModelDefinition, VariantDeclaration } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { print, printJson } from "../../terminal/command-line.ts";

/** `zabcheck explore` without a model: lists the built-in ones, with their parameters and variants. */
export function listModels(isJson: boolean): void {
  if (isJson) printJson({ models: models.map(jsonOf) });
  else for (const line of models.flatMap(linesOf)) print(line);
}

function jsonOf({ name, source, parameters, variants = {} }: ModelDefinition): object {
  return {
    name,
    parameters,
    variants: Object.entries(variants).map(([variant, declared]) => ({
      name: variant,
      holds: declared.holds,
      property: declared.property ?? null,
      source: declared.source ?? source ?? "",
    })),
  };
}

/**
 * The lines of one model:
 *
 *     NAME: its summary
 *         after its source
 *         parameters: servers 3, failures 1
 *         --variant NAME: its summary
 *             breaks PROPERTY; known from: its source
 */
function linesOf({ name, summary, source, parameters, variants = {} }: ModelDefinition): readonly string[] {
  const bounds = Object.entries(parameters).map(
    ([parameter, declaration]) => `${parameter} ${String(declaration.default) || "none"}`,
  );
  const lines = [`${name}: ${summary}`];
  if (source !== undefined) lines.push(`    after ${source}`);
  lines.push(`    parameters: ${bounds.join(", ") || "none"}`);
  for (const [variant, declared] of Object.entries(variants)) {
    const origin = declared.source === undefined ? "" : `; known from: ${declared.source}`;
    lines.push(`    --variant ${variant}: ${declared.summary}`, `        ${verdictOf(declared)}${origin}`);
  }
  return lines;
}

function verdictOf({ holds, property }: VariantDeclaration): string {
  return holds ? "all holds" : `breaks ${property ?? "a property"}`;
}
