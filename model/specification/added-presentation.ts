import { messageOf } from "../errors.ts";
import { isRecord } from "../json.ts";
import { identityNamed, isIdentity, nameOf, type Identity } from "./identity.ts";
import { isTable } from "./interpret.ts";
import type { Presentation, Taken, Traffic } from "./model.ts";
import type { Breach, BreachDescription, Picture, PicturePart } from "./picture.ts";
import { FiniteSet, equal, type Value } from "./value.ts";

/* Gives a variant's additions sentences, arrows and a place in the picture, from their values alone. */

type State = { readonly [variable: string]: Value };

/** A variable, or one entry of a table: `lease[s1]`. */
interface Entry {
  readonly variable: string;
  readonly keys: readonly Identity[];
  readonly value: Value;
}

interface Change extends Entry {
  readonly old: Value;
}

interface Added {
  readonly variables?: object;
  readonly actions?: readonly { readonly name: string }[];
  readonly label?: (now: never, of: Identity) => string | false | undefined;
  readonly sentences?: { readonly [name: string]: (now: never, ...parameters: readonly Value[]) => string };
}

const clausesMax = 4;

/** The model's own presentation sees only its own actions and properties. */
export function withAddedPresentation(
  base: Presentation<object>,
  additions: Added,
  addedProperties: readonly string[],
): Presentation<object> {
  const { actions = [], sentences = {} } = additions;
  const variables = (additions.variables ?? {}) as State;
  const names = Object.keys(variables);
  const channels = names.filter((name) => entriesOf(variables, [name]).every(isEmptyQueue));
  const plain = names.filter((name) => !channels.includes(name));
  const isAdded = ({ action }: Taken): boolean => actions.some(({ name }) => name === action);

  // A mistake in a sentence must not cost the counterexample.
  const ownSentence = (name: string, now: object, parameters: readonly Value[]): string | undefined => {
    try {
      return sentences[name]?.(now as never, ...parameters);
    } catch (error) {
      return `${showCall(name, parameters)}, whose entry in 'sentences' has failed: ${messageOf(error)}`;
    }
  };

  const explanation = (before: State, after: State, taken: Taken): string | undefined => {
    const own = ownSentence(taken.action, after, taken.parameters);
    if (own !== undefined) return `${own}.`;
    if (isAdded(taken)) return describeAddedStep(base, channels, { before, after, taken });
    const clauses = [
      ...trafficIn(channels, before, after).map(describeTraffic),
      ...changesIn(plain, before, after),
    ];
    const ofModel = base.explanation?.(before as never, after as never, taken);
    if (clauses.length === 0) return ofModel;
    const details = listed(clauses);
    return ofModel === undefined
      ? `${showCall(taken.action, taken.parameters)}: ${details}.`
      : `${ofModel} Also, ${details}.`;
  };
  return {
    ...base,
    explanation: explanation as never,
    step: (before, after, taken) => (isAdded(taken) ? undefined : base.step?.(before, after, taken)),
    traffic: (before, after, taken) => [
      ...(base.traffic?.(before, after, taken) ?? []),
      ...trafficIn(channels, before as State, after as State),
    ],
    ...(base.picture && {
      picture: (now, earlier) =>
        withFacts(withLabels(base.picture!(now, earlier), additions, now), entriesOf(now as State, plain)),
    }),
    finding: (breach) =>
      addedProperties.includes(breach.property)
        ? describeBreach(breach, plain, ownSentence(breach.property, breach.now, breach.parameters))
        : base.finding?.(breach),
  };
}

/** Without a sentence of the variant, it lists the added variables, first the entries of the property's servers. */
function describeBreach(
  { property, now, parameters }: Breach<object>,
  variables: readonly string[],
  own: string | undefined,
): BreachDescription {
  const isOfOthers = ({ keys }: Entry): number => Number(keys.some((key) => !parameters.includes(key)));
  const facts = entriesOf(now as State, variables)
    .toSorted((a, b) => isOfOthers(a) - isOfOthers(b))
    .map(({ variable, keys, value }) => `${variable}${subscripts(keys)} is ${showValue(value)}`);
  const sentence = [`${showCall(property, parameters)} does not hold`, ...facts];
  return { sentence: own ?? listed(sentence), marked: parameters.filter(isIdentity).map(nameOf) };
}

/** "Ping(s1): s1 sends PING to s2; round[s1] becomes 1." */
function describeAddedStep(
  { added, channel, message = showValue }: Presentation<object>,
  channels: readonly string[],
  { before, after, taken }: { readonly before: State; readonly after: State; readonly taken: Taken },
): string {
  const ofModel: readonly string[] = channel === undefined ? [] : [channel];
  const inWords = [...channels, ...ofModel, ...(added?.variables ?? [])];
  const clauses = [
    ...(added?.clauses(before, after) ?? []),
    ...[...trafficIn(ofModel, before, after, message), ...trafficIn(channels, before, after)].map(
      describeTraffic,
    ),
    ...changesIn(
      Object.keys(after).filter((name) => !inWords.includes(name)),
      before,
      after,
    ),
  ];
  const call = showCall(taken.action, taken.parameters);
  return clauses.length === 0 ? `${call} changes nothing.` : `${call}: ${listed(clauses)}.`;
}

/** A label becomes part of the role, so that the diagram's lanes show it, too. */
function withLabels(picture: Picture, { label }: Added, now: object): Picture {
  return picture.map((part) => {
    let text: unknown;
    try {
      text = /^[sc]\d+$/.test(part.name) && label?.(now as never, identityNamed(part.name));
    } catch (error) {
      text = `'label' has failed: ${messageOf(error)}`;
    }
    return typeof text === "string" ? { ...part, role: [part.role ?? [], text].flat().join(", ") } : part;
  });
}

function showCall(name: string, parameters: readonly Value[]): string {
  return parameters.length === 0 ? name : `${name}(${parameters.map(showValue).join(", ")})`;
}

function listed(clauses: readonly string[]): string {
  return clauses.slice(0, clausesMax).join("; ") + (clauses.length > clausesMax ? "; …" : "");
}

function entriesOf(state: State, variables: readonly string[]): readonly Entry[] {
  const split = (entry: Entry): readonly Entry[] =>
    isTable(entry.value)
      ? Object.entries(entry.value).flatMap(([key, value]) =>
          split({ ...entry, keys: [...entry.keys, key as unknown as Identity], value }),
        )
      : [entry];
  return variables.flatMap((variable) => split({ variable, keys: [], value: state[variable]! }));
}

function isEmptyQueue({ keys, value }: Entry): boolean {
  return keys.length === 2 && Array.isArray(value) && value.length === 0;
}

function differences(variables: readonly string[], before: State, after: State): readonly Change[] {
  const old = entriesOf(before, variables);
  return entriesOf(after, variables)
    .map((entry, at): Change => ({ ...entry, old: (old[at] ?? entry).value }))
    .filter((entry) => !equal(entry.old, entry.value));
}

function changesIn(variables: readonly string[], before: State, after: State): readonly string[] {
  return differences(variables, before, after).map(
    ({ variable, keys, value }) => `${variable}${subscripts(keys)} becomes ${showValue(value)}`,
  );
}

function subscripts(keys: readonly Identity[]): string {
  return keys.map((key) => `[${nameOf(key)}]`).join("");
}

type ChannelTraffic = Traffic & { readonly text: string };

/** A step takes messages from the head of a queue, and appends others. */
function trafficIn(
  channels: readonly string[],
  before: State,
  after: State,
  show: (message: Value) => string = showValue,
): readonly ChannelTraffic[] {
  return differences(channels, before, after).flatMap(({ variable: channel, keys, ...queues }) => {
    const [old, queue] = [queues.old, queues.value] as unknown as readonly [Value[], Value[]];
    let taken = 0;
    while (!equal(old.slice(taken), queue.slice(0, old.length - taken))) taken++;
    const ends = { from: nameOf(keys[0]!), to: nameOf(keys[1]!), channel };
    const traffic = (kind: "send" | "receive") => (message: Value) => ({
      ...ends,
      kind,
      text: show(message),
    });
    return [
      ...old.slice(0, taken).map(traffic("receive")),
      ...queue.slice(old.length - taken).map(traffic("send")),
    ];
  });
}

function describeTraffic({ kind, from, to, text }: ChannelTraffic): string {
  return kind === "send" ? `${from} sends ${text} to ${to}` : `${to} takes ${text} from ${from}`;
}

/** An entry goes into the box of its identity. The others get a box of their own. */
function withFacts(picture: Picture, entries: readonly Entry[]): Picture {
  const isOf = ({ name }: PicturePart, { keys: [owner] }: Entry): boolean =>
    owner !== undefined && nameOf(owner) === name;
  const factOf = ({ variable, value }: Entry, keys: readonly Identity[]): string =>
    `${variable}${subscripts(keys)}: ${showValue(value)}`;
  const parts = picture.map((part) => {
    const own = entries
      .filter((entry) => isOf(part, entry))
      .map((entry) => factOf(entry, entry.keys.slice(1)));
    return { ...part, facts: [...(part.facts ?? []), ...own] };
  });
  const rest = entries.filter((entry) => !picture.some((part) => isOf(part, entry)));
  return rest.length === 0
    ? parts
    : [...parts, { name: "variant", facts: rest.map((entry) => factOf(entry, entry.keys)) }];
}

/** "{s1, s2}", "[1, 2]", or for a message "PING(epoch 1)". */
export function showValue(value: Value): string {
  if (isIdentity(value)) return nameOf(value);
  if (typeof value !== "object" || value === null) return value === null ? "none" : String(value);
  if (value instanceof FiniteSet) return `{${Array.from(value, showValue).join(", ")}}`;
  if (!isRecord(value) || Symbol.iterator in value)
    return `[${Array.from(value as Iterable<Value>, showValue).join(", ")}]`;
  const { type, ...rest } = value as State;
  const others = Object.entries(rest).map(([name, part]) => `${showValue(name)} ${showValue(part)}`);
  return (type === undefined ? "" : showValue(type)) + (others.length === 0 ? "" : `(${others.join(", ")})`);
}
