import type { ModelDefinition } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { print, printJson } from "../../io/terminal/command-line.ts";

/** `zabcheck explore` without a model: lists the built-in ones. JSON also has their bounds and variants. */
export function listModels(isJson: boolean): void {
  if (isJson) return printJson({ models: models.map(jsonOf) });
  const width = Math.max(...models.map(({ name }) => name.length));
  for (const { name, summary } of models) print(`${name.padEnd(width)}  ${summary}`);
  print("\nIts bounds and variants: zabcheck explore MODEL --help");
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
