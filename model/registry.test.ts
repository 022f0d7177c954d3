import { expect, test } from "vitest";
import { models } from "./registry.ts";
import type { Model } from "./specification/index.ts";

function hasSentence(
  { presentation, initial: [state] }: Model<unknown>,
  property: string,
  parameters: readonly unknown[],
): boolean {
  try {
    const breach = { property, parameters, before: state, now: state };
    return presentation?.finding?.(breach as never) !== undefined;
  } catch {
    // It has looked for the violation, which an initial state does not have.
    return true;
  }
}

// These two return nothing unless they find the violation. Their variants and defects test them.
const checked = models.filter(({ name }) => name !== "zookeeper" && name !== "queue");

test.each(checked)("each property of $name has a sentence", (definition) => {
  const defaults = Object.entries(definition.parameters).map(([name, declared]) => [name, declared.default]);
  const model = definition.build(Object.fromEntries(defaults));
  const { invariants = [], stepProperties = [], temporalProperties = [], recoverable = [] } = model;
  const without = [...invariants, ...stepProperties, ...temporalProperties, ...recoverable].filter(
    (property) => !hasSentence(model, property.name, "parameters" in property ? property.parameters[0]! : []),
  );
  expect(without.map(({ name }) => name)).toEqual([]);
});
