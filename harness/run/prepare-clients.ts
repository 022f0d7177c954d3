import { serverVariants, systems } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";
import { lookUpByName } from "../terminal/named.ts";
import { hintOfNames } from "../terminal/names.ts";
import { type PreparedWorkload, prepareWorkload } from "../workloads/prepare.ts";
import { withApplication } from "../workloads/with-application.ts";
import { withPrograms } from "../workloads/with-programs.ts";
import type { Workload } from "../workloads/workload.ts";
import { isServerVariant } from "./clusters.ts";
import { type RunSpec, clusterKindOf, hasPrograms } from "./spec.ts";

/**
 * The clients of a run: the workload's own, or copies of a program. Throws InputError if they do not fit the
 * spec. With `isDirected`, the copies do only what the steps of the schedule say.
 */
export function prepareClients(
  spec: RunSpec,
  workload: Workload,
  { isDirected = false }: { readonly isDirected?: boolean } = {},
): PreparedWorkload {
  const { variant, options } = spec;
  const clientVariants = hasPrograms(spec) ? [] : (workload.variants ?? []);
  requireKnownVariant(spec, clientVariants);
  if (workload.needsLogs === true && spec.connect !== undefined)
    throw new InputError(
      `the workload ${workload.name} is checked by the servers' transaction logs, which --connect cannot read`,
      "choose another workload",
    );

  if (spec.app !== undefined)
    return withApplication({ command: spec.app, image: spec.programImage }, options);
  if (!hasPrograms(spec))
    return {
      ...prepareWorkload(workload, options),
      variant: clientVariants.find((name) => name === variant),
    };

  const system = spec.system === undefined ? undefined : lookUpByName("system", spec.system, systems);
  if (system?.workloads.includes(workload.name) === false)
    throw new InputError(
      `${system.name} has no ${workload.name}`,
      `its workloads are: ${system.workloads.join(", ")}`,
    );
  return withPrograms(workload, {
    command: spec.program,
    image: spec.programImage,
    system,
    isDirected,
    options,
  });
}

/** Throws InputError unless the variant is a seeded defect of the clients, or of embedded servers. */
function requireKnownVariant(spec: RunSpec, clientVariants: readonly string[]): void {
  const { variant } = spec;
  if (variant === undefined || clientVariants.includes(variant)) return;
  if (!isServerVariant(variant))
    throw new InputError(
      `unknown variant '${variant}'`,
      hintOfNames(variant, [...clientVariants, ...Object.keys(serverVariants)]),
    );
  if (clusterKindOf(spec) !== "embedded")
    throw new InputError(
      `real servers have no variant ${variant}`,
      "leave it out, or use the embedded ensemble",
    );
}
