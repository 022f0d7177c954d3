import { assert } from "../../../model/errors.ts";
import { withRoom } from "../states/growable-memory.ts";
import { rowBits } from "./step-loops.ts";
import type { Ids, Packing } from "../states/packing.ts";

/** What decisions are built from: the tries of single instances. A reference is a node or a leaf of such a trie. */
export interface Waiting {
  /** The component that a node asks for. */
  component(reference: number): number;
  /** One word of a set, as bits: the components that have been asked for at a node or below it. */
  below(reference: number, word: number): number;
  readonly setWords: number;
  /** The reference that follows a node if its component has this id. */
  advance(reference: number, id: number): number;
  /** Adds the effect that a leaf stands for to `enabled`, or returns the references of instances that begin there. */
  leaf(reference: number, enabled: number[]): readonly number[];
  /** The number of values that a component's variable has had so far. */
  valueCount(component: number): number;
}

/**
 * Where a look leads. 0: not known yet. `nothing`: no instance is enabled. Otherwise `4 * number + kind`, where the
 * number is that of the next node, the position of a fork in `code`, or the record of the one enabled effect.
 */
export const targetKind = { node: 0, fork: 1, effect: 2 } as const;
export const nothing = -4;

/**
 * The limit for the number in a target, and for positions in `code`: a target is four times as large, and is stored as
 * an Int32.
 */
export const targetsMax: number = 2 ** 29;

/** The limit for nodes: a walk stores a row and a node together in one Int32. */
const nodesMaxDefault: number = 2 ** (32 - rowBits);

/** The number of ints in a node's head: [word, mask, mask of its table, start of its table]. */
export const headInts = 4;

/** Components with at most this many values are read together with others in their word, and early. */
const fewValues = 8;
/** A word with at most this many combinations of such values can be the first that every walk looks at. */
const fewCombinations = 4096;
/**
 * A table has at least `sparse` places for each child. It grows up to `sparsest` places for each child as long as
 * children collide, unless it is large: then cache misses cost more than collisions.
 */
const sparse = 2;
const sparsest = 8;
const smallTable = 64;

interface Node {
  /** The components that the node looks at, all in one word. */
  readonly components: readonly number[];
  /** The references that wait at the node, in ascending order. */
  readonly members: readonly number[];
  /** Components that were read on the way to the node and may still be asked for, each followed by its id. */
  readonly known: readonly number[];
  children: number;
}

/**
 * Decides for all instances of all actions at once which are enabled. A node looks at some components in one word of a
 * row, and holds every instance that waits for them. So one look at a server's role, or at the first message of a
 * channel, rules out all instances that need another one. Instances that wait for different words continue in different
 * nodes: a fork. Nodes with the same waiting instances and the same knowledge are one node.
 *
 * The decisions are a cache of what the tries of single instances know. They may be discarded between two walks. They
 * must be discarded when a variable gets its second value.
 *
 * A node's table in `code` is a hash table of pairs [masked word, target]. A fork in `code` is [number of effects,
 * number of nodes, effect..., node...].
 */
export class DecisionGraph {
  heads: Int32Array = new Int32Array(headInts * 1024);
  code: Int32Array = new Int32Array(1 << 15);
  /** The target at which every walk begins; 0 before the first walk. */
  start = 0;
  /** The largest number of nodes, and of effects, in any fork. */
  widestFork = 1;
  mostEffects = 1;
  readonly #waiting: Waiting;
  readonly #packing: Packing;
  readonly #nodesMax: number;
  readonly #nodes: Node[] = [{ components: [], members: [], known: [], children: 0 }];
  readonly #byHash: Map<number, number[]> = new Map();
  /** For each word of a row: the set of its components as bits, `setWords` ints each. */
  readonly #ofWord: Int32Array;
  /** The known ids while a target is made, by component; -1 if unknown. */
  readonly #known: Int32Array;
  /**
   * Reused memory for two sets: the components of few values that are not known, and the components that a node's
   * members may ask for.
   */
  readonly #open: Int32Array;
  readonly #below: Int32Array;
  #used = 2;

  constructor(waiting: Waiting, packing: Packing, nodesMax: number = nodesMaxDefault) {
    this.#nodesMax = nodesMax;
    this.#waiting = waiting;
    this.#packing = packing;
    this.#known = new Int32Array(packing.word.length).fill(-1);
    const { setWords } = waiting;
    this.#open = new Int32Array(setWords);
    this.#below = new Int32Array(setWords);
    this.#ofWord = new Int32Array(packing.words * setWords);
    for (const [component, word] of packing.word.entries()) {
      const at = word * setWords + (component >>> 5);
      this.#ofWord[at]! |= 1 << (component & 31);
    }
  }

  /** True if the next walk should start with new decisions. A single walk adds far fewer than the other half. */
  get isFull(): boolean {
    return 2 * this.#nodes.length > this.#nodesMax || 2 * this.#used > targetsMax;
  }

  get bytes(): number {
    return 4 * this.#used + (4 * headInts + nodeBytes) * this.#nodes.length;
  }

  /** Makes the first target, from these references. */
  begin(references: readonly number[]): number {
    this.start = this.#target(references, []);
    return this.start;
  }

  /** Learns the target of a node for a masked word. `ids` are those of the row. */
  learn(node: number, key: number, ids: Ids): number {
    const { components, members, known } = this.#nodes[node]!;
    const further = known.slice();
    for (const component of components) further.push(component, ids[component]!);
    const target = this.#target(members, further);
    this.#put(node, key, target);
    return target;
  }

  /**
   * Makes the target for some references. What is decided already is an effect or drops out; the rest continues in
   * one node or in a fork.
   */
  #target(references: readonly number[], known: readonly number[]): number {
    const enabled: number[] = [];
    let nodes: readonly number[] = [];
    for (let i = 0; i < known.length; i += 2) this.#known[known[i]!] = known[i + 1]!;
    try {
      const rest = this.#advance(references, enabled);
      if (rest.length > 0) {
        this.#openSet();
        const first = known.length === 0 ? this.#first(rest) : undefined;
        const groups = first === undefined ? this.#group(rest) : [first];
        nodes = groups.map((group) => this.#node(group, known));
      }
    } finally {
      for (let i = 0; i < known.length; i += 2) this.#known[known[i]!] = -1;
    }
    if (enabled.length === 0 && nodes.length === 0) return nothing;
    if (enabled.length === 0 && nodes.length === 1) return 4 * nodes[0]! + targetKind.node;
    if (enabled.length === 1 && nodes.length === 0) return 4 * enabled[0]! + targetKind.effect;
    this.widestFork = Math.max(this.widestFork, nodes.length);
    this.mostEffects = Math.max(this.mostEffects, enabled.length);
    const fork = this.#allocate(2 + enabled.length + nodes.length);
    let to = fork;
    this.code[to++] = enabled.length;
    this.code[to++] = nodes.length;
    for (const effect of enabled) this.code[to++] = effect;
    for (const node of nodes) this.code[to++] = node;
    return 4 * fork + targetKind.fork;
  }

  /**
   * Follows references as far as the known ids lead. Returns those that wait for an unknown id, and adds enabled
   * effects to `enabled`.
   */
  #advance(references: readonly number[], enabled: number[], rest: number[] = []): number[] {
    const waiting = this.#waiting;
    for (const reference of references) {
      let at = reference;
      while (at > 0) {
        const component = waiting.component(at);
        const id = this.#known[component]!;
        // No look is needed if there is only one value so far.
        if (id < 0 && waiting.valueCount(component) > 1) break;
        at = waiting.advance(at, Math.max(0, id));
      }
      if (at > 0) rest.push(at);
      else this.#advance(waiting.leaf(at, enabled), enabled, rest);
    }
    return rest;
  }

  /**
   * Puts all references into one group for the first look: at the word that most of them ask for, now or later, among
   * the words with few combinations of values. In most models these are the variables that bound it. Undefined if
   * there is no such word.
   */
  #first(references: readonly number[]): Group | undefined {
    const below = this.#belowAll(references);
    let [best, most] = [-1, 1];
    for (let word = 0; word < this.#packing.words; word++) {
      const group = { word, component: -1, members: [] };
      const components = this.#componentsOf(group, below);
      const combinations = components.reduce((product, c) => product * this.#waiting.valueCount(c), 1);
      if (components.length === 0 || combinations > fewCombinations) continue;
      const asking = references.filter((reference) => this.#asks(reference, word)).length;
      if (asking > most) [best, most] = [word, asking];
    }
    return best < 0 ? undefined : { word: best, component: -1, members: [...references] };
  }

  /** True if a reference asks, now or later, for a component of few values in this word. */
  #asks(reference: number, word: number): boolean {
    const { setWords } = this.#waiting;
    for (let i = 0; i < setWords; i++) {
      const open = this.#open[i]! & this.#ofWord[word * setWords + i]!;
      if ((open & this.#waiting.below(reference, i)) !== 0) return true;
    }
    return false;
  }

  /**
   * Groups references by what they wait for: for components of few values in the same word, or else for the same
   * component. A reference that would be alone joins the largest group that looks at a word which it needs later:
   * that look is made anyway.
   */
  #group(references: readonly number[]): Group[] {
    const { words } = this.#packing;
    const groups = new Map<number, Group>();
    for (const reference of references) {
      const component = this.#waiting.component(reference);
      const word = this.#isOpen(component) ? this.#packing.word[component]! : -1;
      const key = word < 0 ? words + component : word;
      const group = groups.get(key);
      if (group === undefined) groups.set(key, { word, component, members: [reference] });
      else group.members.push(reference);
    }
    for (const [key, group] of groups) {
      if (group.members.length > 1) continue;
      const joined = this.#askedLater(group.members[0]!, groups);
      if (joined === undefined || joined === group) continue;
      joined.members.push(group.members[0]!);
      groups.delete(key);
    }
    return [...groups.values()];
  }

  /** The largest group that looks at a word which the reference asks for later. */
  #askedLater(reference: number, groups: ReadonlyMap<number, Group>): Group | undefined {
    let best: Group | undefined;
    for (const group of groups.values()) {
      if (group.word < 0 || group.members.length < 2) continue;
      if (best !== undefined && best.members.length >= group.members.length) continue;
      if (this.#asks(reference, group.word)) best = group;
    }
    return best;
  }

  #isOpen(component: number): boolean {
    return (this.#open[component >>> 5]! & (1 << (component & 31))) !== 0;
  }

  /** Fills `#open` with the components of few values that are not known. */
  #openSet(): void {
    const set = this.#open.fill(0);
    for (let component = 0; component < this.#known.length; component++) {
      if (this.#known[component]! >= 0 || this.#waiting.valueCount(component) > fewValues) continue;
      set[component >>> 5] = set[component >>> 5]! | (1 << (component & 31));
    }
  }

  /** The set of components that the members may ask for. */
  #belowAll(members: readonly number[]): Int32Array {
    const { setWords } = this.#waiting;
    const set = this.#below.fill(0);
    for (const reference of members) {
      for (let i = 0; i < setWords; i++) set[i] = set[i]! | this.#waiting.below(reference, i);
    }
    return set;
  }

  /** The components that a group's node looks at. */
  #componentsOf({ word, component }: Group, below: Int32Array): number[] {
    if (word < 0) return [component];
    const components: number[] = [];
    for (let c = 0; c < this.#known.length; c++) {
      const bit = 1 << (c & 31);
      const isAsked = (below[c >>> 5]! & this.#open[c >>> 5]! & bit) !== 0;
      if (isAsked && this.#packing.word[c] === word) components.push(c);
    }
    return components;
  }

  #node(group: Group, known: readonly number[]): number {
    const { members } = group;
    members.sort((a, b) => a - b);
    const below = this.#belowAll(members);
    const components = this.#componentsOf(group, below);
    const relevant: number[] = [];
    for (let i = 0; i < known.length; i += 2) {
      const component = known[i]!;
      if ((below[component >>> 5]! & (1 << (component & 31))) !== 0) {
        relevant.push(component, known[i + 1]!);
      }
    }
    const hash = hashOf(hashOf(hashOf(0, components), members), relevant);
    let alike = this.#byHash.get(hash);
    if (alike === undefined) this.#byHash.set(hash, (alike = []));
    for (const node of alike) {
      const it = this.#nodes[node]!;
      if (same(it.members, members) && same(it.components, components) && same(it.known, relevant))
        return node;
    }
    const node = this.#nodes.length;
    assert(node < this.#nodesMax, `fewer than ${this.#nodesMax} decisions in one walk`);
    this.#nodes.push({ components, members, known: relevant, children: 0 });
    alike.push(node);
    this.#newHead(node, components);
    return node;
  }

  #newHead(node: number, components: readonly number[]): void {
    const at = headInts * node;
    this.heads = withRoom(this.heads, at + headInts);
    this.heads[at] = this.#packing.word[components[0]!]!;
    this.heads[at + 1] = components.reduce((mask, component) => mask | this.#packing.fieldMask(component), 0);
    this.heads[at + 2] = 0;
    this.heads[at + 3] = this.#allocate(2);
  }

  #put(node: number, key: number, target: number): void {
    const it = this.#nodes[node]!;
    it.children++;
    const head = headInts * node;
    const size = (): number => this.heads[head + 2]! + 1;
    const roomy = Math.min(sparsest * it.children, smallTable);
    while (size() < sparse * it.children || (size() < roomy && this.#isTaken(head, key))) {
      this.#widen(head);
    }
    const pair = this.#freePair(head, key);
    this.code[pair] = key;
    this.code[pair + 1] = target;
  }

  #isTaken(head: number, key: number): boolean {
    const start = this.heads[head + 3]!;
    return this.code[start + 2 * (spread(key) & this.heads[head + 2]!) + 1] !== 0;
  }

  #freePair(head: number, key: number): number {
    const mask = this.heads[head + 2]!;
    const start = this.heads[head + 3]!;
    let slot = spread(key) & mask;
    while (this.code[start + 2 * slot + 1] !== 0) slot = (slot + 1) & mask;
    return start + 2 * slot;
  }

  #widen(head: number): void {
    const before = this.heads[head + 3]!;
    const size = this.heads[head + 2]! + 1;
    this.heads[head + 2] = 2 * size - 1;
    this.heads[head + 3] = this.#allocate(4 * size);
    for (let from = before; from < before + 2 * size; from += 2) {
      const target = this.code[from + 1]!;
      if (target === 0) continue;
      const pair = this.#freePair(head, this.code[from]!);
      this.code[pair] = this.code[from]!;
      this.code[pair + 1] = target;
    }
  }

  #allocate(length: number): number {
    const at = this.#used;
    this.#used += length;
    assert(this.#used <= targetsMax, "decisions whose places fit into a target");
    this.code = withRoom(this.code, this.#used);
    return at;
  }
}

/** An estimate of a node's memory without its head and its table. */
const nodeBytes = 250;

/**
 * References that wait for the same thing: for components of few values in one word, or for one component if `word` is
 * -1.
 */
interface Group {
  readonly word: number;
  readonly component: number;
  readonly members: number[];
}

/** The hash of a masked word. `walkGeneration` contains a copy of this, because it needs it at every look. */
export function spread(key: number): number {
  const hash = Math.imul(key, 0x9e3779b1);
  return hash ^ (hash >>> 15);
}

function hashOf(start: number, list: readonly number[]): number {
  let hash = start;
  for (let i = 0; i < list.length; i++) {
    hash = Math.imul(hash ^ list[i]!, 0x85ebca6b);
    hash ^= hash >>> 13;
  }
  return Math.imul(hash + list.length, 0xc2b2ae35);
}

/** True if two lists are equal. */
export function same(one: readonly number[], other: readonly number[]): boolean {
  if (one.length !== other.length) return false;
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}
