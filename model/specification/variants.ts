import { type AnyVariant, additionsTo, needsSingleSteps, withAdditions, withVariables } from "./additions.ts";
import {
  withProperties,
  type Model,
  type ModelDefinition,
  type Parameters,
  type Variant,
  type VariantDeclaration,
  type VariantShape,
} from "./model.ts";

/*
 * A *variant* is a model with a deliberate change: a mistake, an optimisation or a fix. It is an object with
 * the parts that it replaces, and with what it adds (additions.ts). A built-in variant and one in a user's file have the same type.
 */

/** A model's built-in variants, by name. */
export type Variants<V extends Variant> = { readonly [name: string]: V & VariantDeclaration };

/**
 * The fields of a definition whose model takes variants from files. `build` gets an empty variant for the
 * model itself.
 */
export function withVariants<V extends Variant>(
  variants: Variants<V>,
  shape: VariantShape<V>,
  build: (parameters: Parameters, variant: V) => Model<unknown>,
  defaults: (variant: V) => Parameters = () => ({}),
): Pick<ModelDefinition, "variants" | "variability" | "build"> {
  const replacing = (parameters: Parameters, variant: Variant): Model<unknown> =>
    build(parameters, variant as V);
  return {
    variants,
    variability: { shape, build: replacing, defaults },
    build(parameters, name) {
      const variant = name === undefined ? {} : variants[name];
      if (variant === undefined) throw new RangeError(`there is no variant ${name}`);
      return withKeptProperties(replacing(parameters, variant), variant);
    },
  };
}

function withKeptProperties(
  model: Model<unknown>,
  { alone, property, leavesOut = [] }: Variant,
): Model<unknown> {
  return withProperties(model, (name) => (alone === true ? name === property : !leavesOut.includes(name)));
}

/** The model with a user's variant, which must fit the definition's shape. */
export function buildVariant(
  definition: ModelDefinition,
  given: Parameters,
  variant: Variant,
): Model<unknown> {
  const replaced = (parameters: Parameters): Model<unknown> =>
    definition.variability?.build(parameters, variant) ?? definition.build(parameters);
  const { adds } = variant as AnyVariant;
  if (adds === undefined) return withKeptProperties(replaced(given), variant);

  const asGiven = replaced(given);
  const turnsOff = given["unreduced"] === false && needsSingleSteps(additionsTo(asGiven, adds));
  const parameters = turnsOff ? { ...given, unreduced: true } : given;
  const base = turnsOff ? replaced(parameters) : asGiven;
  const additions = additionsTo(base, adds);
  const model = withAdditions(base, additions);
  const replaces = Object.keys(definition.variability?.shape ?? {}).some((part) => part in variant);
  const isSingle = parameters["unreduced"] === true && needsSingleSteps(additions);
  const limits = [
    isSingle ? "unreduced for the variant's additions" : (model.reduction ?? []),
    additions.constraint === undefined ? [] : "within the variant's constraint",
  ].flat();
  return {
    ...withKeptProperties(model, variant),
    ...(limits.length > 0 && { reduction: limits.join(", ") }),
    added: { ...model.added!, changesSteps: replaces || model.added!.changesSteps },
    // With the same variables, so that their steps can be compared.
    original: () => withVariables(base.original?.() ?? definition.build(parameters), additions),
  };
}

/** The definition with one more variant. */
export function addVariant(definition: ModelDefinition, name: string, variant: Variant): ModelDefinition {
  const parameters = { ...definition.variability?.defaults?.(variant), ...variant.parameters };
  return {
    ...definition,
    variants: { ...definition.variants, [name]: { summary: "", ...variant, parameters } },
    build: (given, chosen) =>
      chosen === name ? buildVariant(definition, given, variant) : definition.build(given, chosen),
  };
}

/** What a module exports as its default, or else its only export. */
export function variantIn(exported: { readonly [name: string]: unknown }): unknown {
  const values = Object.values(exported);
  return exported["default"] ?? (values.length === 1 ? values[0] : undefined);
}
