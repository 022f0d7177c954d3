import type { Model } from "../../../../model/index.ts";
import { explore } from "../../../models/index.ts";

const statesWanted = 120;
const walksMax = 20;

/**
 * Audits every state of some random walks under symmetry, and returns the number of these states; 0 if the
 * model has no symmetric identities. Throws InputError if the model distinguishes them.
 */
export async function exchangeIdentities(model: Model<unknown>): Promise<number> {
  if (!model.identities.some(({ symmetric, members }) => symmetric && members.length > 1)) return 0;
  // A simulation ends at its first violation. So each walk is one of its own, for the sake of seeded defects.
  // Some defects show after two steps, and then it takes more walks.
  let auditedStates = 0;
  for (let seed = 1; seed <= walksMax && auditedStates < statesWanted; seed++) {
    const options = { mode: "simulation", walksMax: 1, depthMax: 40, symmetry: true, audit: "all" } as const;
    auditedStates += (await explore(model, { ...options, seed })).audited;
  }
  return auditedStates;
}
