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
 * the parts that it replaces. A built-in variant and one in a user's file have the same type.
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
): Pick<ModelDefinition, "variants" | "variability" | "build"> {
  const buildVariant = (parameters: Parameters, variant: Variant): Model<unknown> =>
    withProperties(
      build(parameters, variant as V),
      (name) => variant.alone !== true || name === variant.property,
    );
  return {
    variants,
    variability: { shape, build: buildVariant },
    build(parameters, name) {
      const variant = name === undefined ? {} : variants[name];
      if (variant === undefined) throw new RangeError(`there is no variant ${name}`);
      return buildVariant(parameters, variant);
    },
  };
}

/** The definition with one more variant. It must have a `variability`, and the variant must fit its shape. */
export function addVariant(definition: ModelDefinition, name: string, variant: Variant): ModelDefinition {
  return {
    ...definition,
    variants: { ...definition.variants, [name]: { summary: "", ...variant } },
    build: (parameters, chosen) =>
      chosen === name
        ? definition.variability!.build(parameters, variant)
        : definition.build(parameters, chosen),
  };
}

/** What a module exports as its default, or else its only export. */
export function variantIn(exported: { readonly [name: string]: unknown }): unknown {
  const values = Object.values(exported);
  return exported["default"] ?? (values.length === 1 ? values[0] : undefined);
}
