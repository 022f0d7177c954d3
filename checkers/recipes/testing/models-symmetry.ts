import type { Model } from "../../../model/index.ts";
import { explore } from "../../exploration/index.ts";

/**
 * Audits every state of some random walks under symmetry, and returns the number of these states; 0 if the
 * model has no symmetric identities. Throws InputError if the model distinguishes them.
 */
export async function exchangeIdentities(model: Model<unknown>): Promise<number> {
  if (!model.identities.some(({ symmetric, members }) => symmetric && members.length > 1)) return 0;
  const { audited } = await explore(model, {
    mode: "simulation",
    walksMax: 6,
    depthMax: 40,
    symmetry: true,
    audit: "all",
  });
  return audited;
}
