import { showValue, type Counterexample, type EncodedValue } from "../../../checkers/models/index.ts";
import type { Picture, PicturePart } from "../../../model/index.ts";
import { entriesOf, stateAt, variableOf, withoutNotation } from "./path.ts";

type Entry = readonly [name: string, value: EncodedValue];

/** The name of the box for the variables without an owner, if there are other boxes. */
const sharedBox = "shared";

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
  if (sharedEntries.length > 0) parts.push(partOf(parts.length === 0 ? "state" : sharedBox, sharedEntries));
  return parts;
}

/** The colour of a box is guessed from its role: "LEADING" and "holder" both get that of a leader. */
const tones = [
  { tone: "leads", pattern: /^(lead|hold|writing)/i },
  { tone: "follows", pattern: /^follow/i },
  { tone: "looks", pattern: /^(look|candidate|wait|prepared)/i },
  { tone: "down", pattern: /^(crash|down)/i },
] as const;

/**
 * One box. For example, `role = "LEADING"` gives it its role and its colour, `term = 1` becomes a fact, and
 * `log = <<1, 2>>` becomes a row. Empty collections are left out. The shared box has no role.
 */
function partOf(name: string, entries: readonly Entry[]): PicturePart {
  const roleEntry = name === sharedBox ? undefined : entries.find(holdsRole);
  const facts: string[] = [];
  const rows = [];
  for (const [label, value] of entries.filter((entry) => entry !== roleEntry)) {
    const items = elementsOf(value)?.map((element) => ({ text: plain(element) }));
    if (items === undefined) facts.push(`${label} = ${plain(value)}`);
    else if (items.length > 0) rows.push({ label, items });
  }
  if (roleEntry === undefined) return { name, facts, rows };

  const [, roleValue] = roleEntry;
  const role = plain(roleValue);
  const tone = tones.find(({ pattern }) => pattern.test(role))?.tone;
  return tone === undefined ? { name, role, facts, rows } : { name, role, tone, facts, rows };
}

/** True for a text in a variable such as `state` or `zabPhase`. */
function holdsRole([variable, value]: Entry): boolean {
  return /(state|role|phase)s?$/i.test(variable) && typeof value === "string";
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
