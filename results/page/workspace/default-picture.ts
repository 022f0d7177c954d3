import { showValue, type Counterexample, type EncodedValue } from "../../../checkers/exploration/index.ts";
import type { Picture, PicturePart } from "../../../model/index.ts";
import { entriesOf, stateAt, variableOf, withoutNotation } from "./path.ts";

type Entry = readonly [name: string, value: EncodedValue];

/**
 * Pictures for a model that has none of its own: a box for each identity with its variables, and one for all
 * others. Sequences and sets are rows. What the path never changes is left out, and so are channels.
 */
export function defaultPictures(path: Counterexample): readonly Picture[] {
  const changed = new Set(path.steps.flatMap(({ changes }) => changes.map(({ entry }) => variableOf(entry))));
  return Array.from({ length: path.steps.length + 1 }, (_, step) => {
    const owners = new Map<string, Entry[]>();
    for (const [entry, value] of entriesOf(stateAt(path, step))) {
      const [, name = entry, owner = "", second] = /^(\w+)\[([^\]]+)\](.+)?$/.exec(entry) ?? [];
      if (second !== undefined || (changed.size > 0 && !changed.has(name))) continue;
      owners.set(owner, [...(owners.get(owner) ?? []), [name, value]]);
    }
    return [...owners]
      .toSorted(([one], [other]) => Number(one === "") - Number(other === ""))
      .map(([owner, entries]) => partOf(owner || (owners.size === 1 ? "state" : "shared"), entries));
  });
}

const tones = [
  ["leads", /^(lead|hold|writing)/i],
  ["follows", /^follow/i],
  ["looks", /^(look|candidate|wait|prepared)/i],
  ["down", /^(crash|down)/i],
] as const;

function partOf(name: string, entries: readonly Entry[]): PicturePart {
  const state = entries.find(
    ([variable, value]) => /(state|role|phase)s?$/i.test(variable) && typeof value === "string",
  );
  const role = name === "shared" || state === undefined ? undefined : plain(state[1]);
  const tone = tones.find(([, form]) => form.test(role ?? ""))?.[0];
  const others = entries.filter((entry) => role === undefined || entry !== state);
  return {
    name,
    ...(role === undefined ? {} : { role }),
    ...(tone === undefined ? {} : { tone }),
    facts: others.flatMap(([label, value]) => (elementsOf(value) ? [] : [`${label} = ${plain(value)}`])),
    rows: others.flatMap(([label, value]) => {
      const elements = elementsOf(value) ?? [];
      return elements.length === 0 ? [] : [{ label, items: elements.map((each) => ({ text: plain(each) })) }];
    }),
  };
}

function elementsOf(value: EncodedValue): readonly EncodedValue[] | undefined {
  const list = (value as { readonly "#set"?: unknown } | null)?.["#set"] ?? value;
  return Array.isArray(list) ? (list as readonly EncodedValue[]) : undefined;
}

function plain(value: EncodedValue): string {
  return withoutNotation(showValue(value).replace(/^\[(.*)\]$/s, "$1"));
}
