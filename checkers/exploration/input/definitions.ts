import type { ModelDefinition } from "../../../model/index.ts";

/**
 * The model definitions that a module exports, without duplicates. A module that was written for `require`
 * can export one, or an object with several.
 */
export function definitionsOf(module: unknown): readonly ModelDefinition[] {
  if (typeof module !== "object" || module === null) return [];
  const exported = Object.values(module);
  const defaultExport = (module as { readonly default?: unknown }).default;
  const inner =
    typeof defaultExport === "object" && defaultExport !== null && !isDefinition(defaultExport)
      ? Object.values(defaultExport)
      : [];
  return [...new Set([...exported, ...inner].filter(isDefinition))];
}

function isDefinition(value: unknown): value is ModelDefinition {
  if (typeof value !== "object" || value === null) return false;
  const candidate = value as Partial<ModelDefinition>;
  return (
    candidate.kind === "model" &&
    typeof candidate.name === "string" &&
    typeof candidate.build === "function" &&
    typeof candidate.parameters === "object"
  );
}
