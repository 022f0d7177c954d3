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
  // A path without changes would have empty pictures, so it shows every variable.
  const isShown = (variable: string): boolean => changed.size === 0 || changed.has(variable);
  return Array.from({ length: path.steps.length + 1 }, (_, step) =>
    pictureOf(entriesOf(stateAt(path, step)), isShown),
  );
}

/** "log[s1]" has a variable and an owner. A channel, such as "msgs[s1][s2]", has a second index. */
const indexedEntry = /^(\w+)\[([^\]]+)\](.+)?$/;

function pictureOf(state: Iterable<Entry>, isShown: (variable: string) => boolean): Picture {
  const byOwner = new Map<string, Entry[]>();
  const sharedEntries: Entry[] = [];
  for (const [entry, value] of state) {
    // A plain variable, such as "count", does not match the pattern. It keeps its name, and has no owner.
    const [, variable = entry, owner, secondIndex] = indexedEntry.exec(entry) ?? [];
    if (secondIndex !== undefined || !isShown(variable)) continue;
    if (owner === undefined) sharedEntries.push([variable, value]);
    else byOwner.set(owner, [...(byOwner.get(owner) ?? []), [variable, value]]);
  }
  const parts = [...byOwner].map(([owner, entries]) => partOf(owner, entries));
  if (sharedEntries.length > 0) parts.push(partOf(parts.length === 0 ? "state" : "shared", sharedEntries));
  return parts;
}

/** The colour of a box is guessed from its role: "LEADING" and "holder" both get that of a leader. */
const tones = [
  ["leads", /^(lead|hold|writing)/i],
  ["follows", /^follow/i],
  ["looks", /^(look|candidate|wait|prepared)/i],
  ["down", /^(crash|down)/i],
] as const;

/** One box. A text in a variable such as `state` or `zabPhase` becomes its role, except in the shared box. */
function partOf(name: string, entries: readonly Entry[]): PicturePart {
  const state = entries.find(
    ([variable, value]) => /(state|role|phase)s?$/i.test(variable) && typeof value === "string",
  );
  const role = name === "shared" || state === undefined ? undefined : plain(state[1]);
  const tone = tones.find(([, form]) => form.test(role ?? ""))?.[0];
  // The entry that gave the role is not repeated. Of the others, single values become facts, and collections
  // become rows unless they are empty.
  const otherEntries = entries.filter((entry) => role === undefined || entry !== state);
  return {
    name,
    ...(role === undefined ? {} : { role }),
    ...(tone === undefined ? {} : { tone }),
    facts: otherEntries.flatMap(([label, value]) =>
      elementsOf(value) ? [] : [`${label} = ${plain(value)}`],
    ),
    rows: otherEntries.flatMap(([label, value]) => {
      const elements = elementsOf(value) ?? [];
      return elements.length === 0 ? [] : [{ label, items: elements.map((each) => ({ text: plain(each) })) }];
    }),
  };
}

/** The elements of a sequence or a set; undefined for any other value. */
function elementsOf(value: EncodedValue): readonly EncodedValue[] | undefined {
  // A sequence is encoded as an array, and a set as `{"#set": [...]}`.
  const list = (value as { readonly "#set"?: unknown } | null)?.["#set"] ?? value;
  return Array.isArray(list) ? (list as readonly EncodedValue[]) : undefined;
}

/** A value without a record's outer brackets and without TLA+'s notation: "term 1, value v1". */
function plain(value: EncodedValue): string {
  return withoutNotation(showValue(value).replace(/^\[(.*)\]$/s, "$1"));
}
