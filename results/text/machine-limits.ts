import { inWords } from "../../model/plural.ts";
import type { MachineLimit } from "../schemas/machine-limits.ts";

/** What the machines of these runs or jobs could not do: one sentence for each reason. */
export function describeMachineLimits(
  runs: readonly { readonly machineLimits?: readonly MachineLimit[] | undefined }[],
): readonly string[] {
  // Jobs may differ in the details of a reason, such as the id of a container.
  const reasons = new Map(
    runs.flatMap(({ machineLimits = [] }) => machineLimits).map(({ name, reason }) => [name, reason]),
  );
  return [...new Set(reasons.values())].map((reason) => {
    const names = [...reasons.keys()].filter((name) => reasons.get(name) === reason);
    return `The machine cannot do ${inWords(names)}: ${reason.replace(/\.$/, "")}.`;
  });
}
