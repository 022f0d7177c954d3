import type { ModelDefinition, Parameters } from "../../../../model/index.ts";
import { buildModel, exploreEach } from "../../../models/index.ts";

/** The verdict on each property, whatever the others are. */
export async function sayings(
  definition: ModelDefinition,
  variant: string | undefined,
  parameters: Parameters,
  symmetry = true,
): Promise<readonly string[]> {
  const model = buildModel(definition, { parameters, ...(variant === undefined ? {} : { variant }) });
  const properties = [
    ...(model.invariants ?? []),
    ...(model.stepProperties ?? []),
    ...(model.recoverable ?? []),
  ];
  const { verdicts } = await exploreEach(model, {
    properties: properties.map(({ name }) => name),
    symmetry,
    recoverability: true,
  });
  return verdicts.map(({ name, verdict, vacuous }) => `${name}: ${vacuous === true ? "vacuous" : verdict}`);
}
