import { describe, expect, it } from "vitest";
import { clients, mention, servers, type Identity } from "./identity.ts";
import { greatest, isMeasuring, measuring } from "./measure.ts";
import { permute } from "./permute.ts";
import { ModelError } from "./model-error.ts";
import { freeze } from "./freeze.ts";
import { type Value, canonical, setOf } from "./value.ts";

const [one, two] = clients(2, { symmetric: true }).members;
const [server] = servers(1, { symmetric: true }).members;

describe("a text that mentions identities", () => {
  const swapped = new Map<Identity, Identity>([
    [one!, two!],
    [two!, one!],
  ]);

  it("is renamed with them everywhere", () => {
    const path = `/election/${mention(one!)}.1-candidate-0000000000`;
    const image = path.replace("<c1>", "<c2>");
    expect(permute({ paths: [path], seen: setOf(path), owner: mention(two!) }, swapped)).toEqual({
      paths: [image],
      seen: setOf(image),
      owner: "<c1>",
    });
  });

  it("stays unchanged if it mentions other identities, or only looks like it does", () => {
    for (const text of [mention(server!), "c1", "<c10>", "<<c3>>", "a < b", ""])
      expect(permute(text, swapped)).toBe(text);
  });
});

describe("the text of a frozen value", () => {
  const value = freeze({ list: [1, 2] });

  it("is not seen, and does not pass to copies or to objects that inherit from it", () => {
    expect(Object.keys(value)).toEqual(["list"]);
    expect(canonical({ ...value, n: 1 })).toBe(canonical({ n: 1, list: [1, 2] }));
    expect(canonical([...value.list, 3])).toBe(canonical([1, 2, 3]));
    expect(() => canonical(Object.create(value) as never)).toThrow(ModelError);
  });

  it("is not among its keys, so a model that lists or copies all of them cannot meet it", () => {
    expect([value, value.list, freeze(setOf(1))].flatMap(Object.getOwnPropertySymbols)).toEqual([]);
  });

  it("leaves the names of fields that begin with # to the engine", () => {
    expect(() => canonical({ "#id": 1 })).toThrow("a field's name must not begin with '#'");
  });
});

it("freezes the parts of a value whose outside is already frozen", () => {
  expect(Object.isFrozen(freeze(Object.freeze({ list: [1] })).list)).toBe(true);
});

describe("a measure", () => {
  const measure = { name: "woken", most: 3, of: (now: unknown) => now as number };

  it("becomes one witness for each value from 1", () => {
    const witnesses = measuring(measure).map(({ name, seen }) => ({
      name,
      seen: [0, 2, 1].some((now) => seen(now as never)),
    }));
    expect(witnesses.map(({ seen }) => seen)).toEqual([true, true, false]);
    expect(greatest(measure, witnesses)).toBe(2);
    expect(greatest(measure, [])).toBe(0);
    expect(witnesses.every(({ name }) => isMeasuring([measure], name))).toBe(true);
    expect(isMeasuring([measure], "SomebodyLeads")).toBe(false);
  });
});

it("a value may have 200 levels, also if each step adds one", () => {
  let value: Value = 0;
  for (let level = 1; level <= 200; level++) value = freeze([value]);
  expect(() => freeze({ value })).toThrow("more than 200 nested levels");
});
