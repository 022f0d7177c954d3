import { expect, it } from "vitest";
import { mention, type ModelDefinition } from "../../../model/index.ts";
import { recipeModels } from "../../../model/registry.ts";
import { buildModel } from "../../models/index.ts";
import { exchangeIdentities } from "./testing/models-symmetry.ts";

const symmetric: readonly ModelDefinition[] = recipeModels.filter(({ name }) => name !== "double-barrier");

it.each(symmetric.map((definition) => ({ name: definition.name, definition })))(
  "$name does not tell its clients apart",
  async ({ definition }) => {
    const parameters = { clients: 3, "sessions-expire": 2, "connection-losses": 2 };
    expect(await exchangeIdentities(buildModel(definition, { parameters }))).toBeGreaterThan(40);
  },
);

it("would be found out if it did", async () => {
  const [definition] = symmetric as readonly [ModelDefinition];
  const model = buildModel(definition, { parameters: { clients: 3 } });
  const [first] = model.identities[0]?.members ?? [];
  const partial = {
    ...model,
    actions: model.actions.map((action) => ({
      ...action,
      effect: ((now, next, ...parameters) => {
        const done = action.effect(now, next, ...parameters);
        const { tree } = next as { tree: { nodes: { owner: string }[] } };
        // The first client's znodes come first in every list.
        const isFirst = ({ owner }: { owner: string }): boolean =>
          first !== undefined && owner.startsWith(mention(first));
        Object.assign(next as object, {
          tree: { ...tree, nodes: tree.nodes.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a))) },
        });
        return done;
      }) as typeof action.effect,
    })),
  };
  await expect(exchangeIdentities(partial)).rejects.toThrow("distinguishes identities");
});
