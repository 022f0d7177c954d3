import type { EncodedValue } from "../../../checkers/exploration/index.ts";
import { visible } from "../common/text.tsx";
import { wordsAt, type ShownPath } from "./path.ts";

/**
 * A JavaScript test that runs the steps of a path against an implementation and compares what each step
 * changes. The user writes `start`.
 */
export function testOf(shownPath: ShownPath, name: string): string {
  const steps = shownPath.path.steps.flatMap(({ action, parameters, changes }, index) => [
    `  // ${index + 1}. ${comment(wordsAt(shownPath, index + 1))}`,
    `  await system.take(${[action, ...parameters.map(plain)].map(literal).join(", ")});`,
    ...changes.map(
      ({ entry, after }) =>
        `  expect(await system.read(${literal(entry)})).toEqual(${literal(plain(after))});`,
    ),
  ]);
  return `import { expect, test } from "vitest";

/**
 * Connects the model with your implementation. Return an object with two methods:
 * - take(action, ...parameters) makes the implementation do this step.
 * - read(entry) returns a part of its state, such as "role[s1]", in the model's values.
 * Remove what your implementation does not show.
 */
async function start() {
  throw new Error("Write start() first: it connects this test with your implementation.");
}

test(${literal(name)}, async () => {
  const system = await start();
${steps.join("\n")}
});
`;
}

/** A value without the model's own types: names for identities, arrays for sets, records for tables. */
function plain(value: EncodedValue): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return (value as readonly EncodedValue[]).map(plain);
  const {
    "#id": id,
    "#literal": atom,
    "#class": _,
    "#set": set,
    "#map": map = [],
    ...fields
  } = value as { readonly [name: string]: EncodedValue };
  if (id !== undefined) return id;
  if (atom !== undefined) return atom;
  if (set !== undefined) return (set as readonly EncodedValue[]).map(plain);
  const entries = (map as readonly (readonly [EncodedValue, EncodedValue])[]).map(
    ([key, entry]) => [String(plain(key)), plain(entry)] as const,
  );
  return Object.fromEntries([
    ...Object.entries(fields).map(([name, field]) => [name, plain(field)]),
    ...entries,
  ]);
}

function literal(value: unknown): string {
  return JSON.stringify(value).replaceAll(/[\u2028\u2029]/g, (character) => visible(character));
}

/** One line, whatever the text contains. */
function comment(text: string): string {
  return visible(text).replaceAll(/\s+/g, " ");
}
