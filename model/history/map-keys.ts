import { uniqueString } from "../json.ts";

/*
 * Finds the keys of a map for `MapReader`. The text between two values is a *literal*:
 *
 *     {:index 17, :type :ok, :process 3}
 *     --------  --------   -----------
 *
 * A program writes few different ones. So each key remembers the literals that have followed it, and the next
 * key is found by comparing four bytes at a time. Only a new literal is taken apart.
 */

/** Longer literals are left to the general parser. */
export const literalBytesMax = 120;
/** The keys of some maps are data. These limits keep such maps from filling the memory. */
const followersMax = 32;
const literalsMax = 10_000;

const blank = String.raw`(?:[ \t\n]|\r\n)`;
const ednBlank = String.raw`(?:[ \t\n,]|\r\n)`;
/** Printable ASCII without a quote or a backslash. */
const plainString = String.raw`"([ !#-[\]-~]*)"`;
const ednKey = String.raw`(?::([\w?!*+/.<>=-]+)|${plainString}|(0|[1-9]\d{0,8}))${ednBlank}+`;
const jsonKey = `${blank}*${plainString}${blank}*:${blank}*`;
const patterns = {
  edn: { first: new RegExp(`^\\{${ednBlank}*${ednKey}`), later: new RegExp(`^${ednBlank}+${ednKey}`) },
  json: { first: new RegExp(`^\\{${jsonKey}`), later: new RegExp(`^${blank}*,${jsonKey}`) },
};

/** A key of the maps at one place in an event, such as `value`. One without a name stands for their `{`. */
export class MapKey {
  readonly name: string;
  /** False if its value is only skipped. */
  readonly isUsed: boolean;
  /** The keys of this place, by name. */
  readonly siblings: Map<string, MapKey>;
  readonly followers: Literal[] = [];
  /** The `{` of the maps in its value. */
  inner: MapKey | undefined = undefined;
  /** The number of the last map that had this key, to notice it twice in one. */
  lastMap = -1;

  constructor(name: string = "", isUsed: boolean = true, siblings: Map<string, MapKey> = new Map()) {
    this.name = name;
    this.isUsed = isUsed;
    this.siblings = siblings;
  }
}

/** At least three bytes of ASCII. */
class Literal {
  readonly key: MapKey;
  readonly length: number;
  readonly lineFeeds: number;
  /** The bits of a word that lie beyond its end. */
  readonly #excess: number;
  readonly #head: number;
  readonly #tailAt: number;
  readonly #tail: number;
  readonly #middle: number[] = [];

  constructor(key: MapKey, text: string, view: DataView, from: number) {
    this.key = key;
    this.length = text.length;
    this.lineFeeds = text.split("\n").length - 1;
    this.#excess = 8 * Math.max(0, 4 - text.length);
    this.#head = view.getInt32(from, true) << this.#excess;
    this.#tailAt = Math.max(0, text.length - 4);
    this.#tail = view.getInt32(from + this.#tailAt, true) << this.#excess;
    for (let at = 4; at < text.length - 4; at += 4) this.#middle.push(view.getInt32(from + at, true));
  }

  isAt(view: DataView, from: number): boolean {
    if (view.getInt32(from, true) << this.#excess !== this.#head) return false;
    if (view.getInt32(from + this.#tailAt, true) << this.#excess !== this.#tail) return false;
    const middle = this.#middle;
    for (let word = 0; word < middle.length; word++)
      if (view.getInt32(from + 4 + 4 * word, true) !== middle[word]) return false;
    return true;
  }
}

export class MapKeys {
  /** The `{` of an event. */
  readonly start: MapKey = new MapKey();
  readonly #patterns: (typeof patterns)["edn"];
  readonly #isUsed: (name: string) => boolean;
  #literals = 0;

  /** `isUsed` is asked about the fields of an event. Those within a value that is used are all used. */
  constructor(notation: "edn" | "json", isUsed: (name: string) => boolean) {
    this.#patterns = patterns[notation];
    this.#isUsed = isUsed;
  }

  /** The literal at `from`, which follows a key's value. The view must have `literalBytesMax` bytes there. */
  after(key: MapKey, view: DataView, from: number): Literal | undefined {
    const { followers } = key;
    for (let at = 0; at < followers.length; at++) if (followers[at]!.isAt(view, from)) return followers[at];
    return undefined;
  }

  /** Like `after`, for a new literal. Undefined if there is none, or an unusual one. */
  learn(key: MapKey, view: DataView, from: number): Literal | undefined {
    const { siblings, followers } = key;
    if (followers.length === followersMax || this.#literals === literalsMax) return undefined;
    const text = String.fromCharCode(...new Uint8Array(view.buffer, from, literalBytesMax));
    const [literal = "", ...groups] = this.#patterns[key.name === "" ? "first" : "later"].exec(text) ?? [];
    const written = groups.join("");
    if (written === "" || written === "__proto__") return undefined;

    const name = uniqueString(written);
    const isUsed = siblings !== this.start.siblings || this.#isUsed(name);
    const next = siblings.get(name) ?? new MapKey(name, isUsed, siblings);
    siblings.set(name, next);
    this.#literals++;
    followers.push(new Literal(next, literal, view, from));
    return followers.at(-1);
  }
}
