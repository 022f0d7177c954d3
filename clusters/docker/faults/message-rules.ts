import { type Fault, linksOf } from "../../../model/fault.ts";
import { positionOf } from "../../../model/server-names.ts";
import type { MessageRule } from "../../interposer/rules.ts";
import type { DockerEnsemble, Mechanism } from "./effect.ts";

/**
 * Makes the interposer cut connections. Both ends notice that, whereas a packet filter resets only the end
 * that sends first.
 */
export const relayResets: Mechanism = {
  // If zabcheck dies, the interposer lets everything pass.
  undo: () => [],
  reconcile: async (_, inForce, ensemble) => ensemble.setMessageRules(rulesOf(inForce)),
};

/** Makes the interposer apply the active faults. */
export async function followFaults(_: Fault, ensemble: DockerEnsemble): Promise<void> {
  await ensemble.setMessageRules(rulesOf(ensemble.inForce()));
}

/** The interposer's rules for the active faults. */
function rulesOf(inForce: readonly Fault[]): readonly MessageRule[] {
  const rules = inForce.flatMap((fault): readonly MessageRule[] => {
    const links = linksOf(fault).map(([from, to]) => ({ from: positionOf(from), to: positionOf(to) }));
    if (fault.kind === "reset") return links.map((link) => ({ action: "cut", ...link }));
    if (fault.kind !== "hold") return [];
    const { types, zxid, instead } = fault;
    return links.map((link) => ({ action: instead ?? "hold", ...link, types, zxid }));
  });
  // The first rule that matches decides. In alphabetical order, a cut comes before a hold.
  return rules.toSorted((one, other) => one.action.localeCompare(other.action));
}
