import type { EncodedValue } from "../../../checkers/exploration/index.ts";
import { visible } from "../common/text.tsx";
import { wordsAt, type ShownPath } from "./path.ts";

/**
 * A JavaScript test that runs the steps of a path against an implementation and compares what each step
 * changes. The user writes `start`. One step looks like this:
 *
 *     // 1. s2 follows s1
 *     await system.take("Follow", "s2", "s1");
 *     expect(await system.read("role[s2]")).toEqual("follower");
 */
export function testOf(shownPath: ShownPath, name: string): string {
  const lines: string[] = [];
  for (const [index, { action, parameters, changes }] of shownPath.path.steps.entries()) {
    const number = index + 1;
    const call = [action, ...parameters.map(plain)].map(literal).join(", ");
    lines.push(`  // ${number}. ${comment(wordsAt(shownPath, number))}`);
    lines.push(`  await system.take(${call});`);
    for (const { entry, after } of changes)
      lines.push(`  expect(await system.read(${literal(entry)})).toEqual(${literal(plain(after))});`);
  }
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
${lines.join("\n")}
});
`;
}

/**
 * A value without the keys of its encoding, which begin with "#" (see `encodeValue`):
 *
 *     an identity                   {"#id": "s1"}                     "s1"
 *     an atom that JSON lacks       {"#literal": "1n"}                "1n"
 *     a set                         {"#set": [1, 2]}                  [1, 2]
 *     a table, beside any fields    {"#map": [[{"#id": "s1"}, 5]]}    {"s1": 5}
 *
 * "#class" marks JavaScript's own Set and Map. They become the same as a set and a table.
 */
function plain(value: EncodedValue): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return (value as readonly EncodedValue[]).map(plain);
  const record = value as { readonly [name: string]: EncodedValue };
  const { "#id": id, "#literal": atom, "#class": _, "#set": set, "#map": map = [], ...fields } = record;
  if (id !== undefined) return id;
  if (atom !== undefined) return atom;
  if (set !== undefined) return plain(set);

  const table = map as readonly (readonly [key: EncodedValue, entry: EncodedValue])[];
  const plainFields = Object.entries(fields).map(([name, field]) => [name, plain(field)] as const);
  const plainEntries = table.map(([key, entry]) => [keyText(plain(key)), plain(entry)] as const);
  return Object.fromEntries([...plainFields, ...plainEntries]);
}

function literal(value: unknown): string {
  return JSON.stringify(value).replaceAll(/[\u2028\u2029]/g, (character) => visible(character));
}

/** One line, whatever the text contains. */
function comment(text: string): string {
  return visible(text).replaceAll(/\s+/g, " ");
}

/** `String` would turn all records into the same text. */
function keyText(key: unknown): string {
  return typeof key === "object" && key !== null ? JSON.stringify(key) : String(key);
}
