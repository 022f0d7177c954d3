import type { Json } from "../../../../model/index.ts";

/** A field of a call's value, such as ":lock". */
export type Field = `:${string}`;

/** What names a call's object: nothing, the first part of `[key value]`, the value itself, or a field. */
export type KeySource = "none" | "pair" | "value" | Field;

/** What names the owner of a lock. A client is a process, with those that continue it after timeouts. */
export type OwnerSource = "process" | "client" | "session" | "value" | Field;

/** What the values of a history mean. Whatever is left out is inferred from the history. */
export interface StatedReading {
  /** What names a call's object: "none", "pair" for `[key value]`, "value", or a field such as ":lock". */
  readonly key?: KeySource | undefined;
  /** What names the owner of a lock: "process", "client", "session", "value", or a field such as ":owner". */
  readonly owner?: OwnerSource | undefined;
  /** The field that has the value which is written or read, such as ":element". */
  readonly value?: Field | undefined;
  /** The responses which mean that a call did nothing. An object matches each response that has its fields. */
  readonly refusals?: readonly Json[] | undefined;
}

/** Which process continues which, after a timeout (clients.ts). With "unknown", any new one may. */
export type Succession = "by stride" | "by count" | "by arrival" | "unknown";

/** The responses that say something other than their value, by function. */
export interface Responses {
  readonly refusals: ReadonlyMap<string, readonly Json[]>;
  /** A word with which a container says that it is empty. */
  readonly empty?: Json | undefined;
}

/**
 * When a reading is checked:
 *
 *     likely     always
 *     weaker     unless the likely ones hold, since it can only excuse a violation
 *     unlikely   if no other reading has exercised anything, which a wrong reading often causes
 */
export type Likelihood = "likely" | "weaker" | "unlikely";

/** One way to turn the recorded values of a history into calls. */
export interface Reading extends Responses {
  readonly key: KeySource;
  /** Only for a lock with owners. */
  readonly owner?: OwnerSource | undefined;
  /** Only if the owner is the client, or some calls do not name it. */
  readonly succession?: Succession | undefined;
  readonly value?: Field | undefined;
  readonly likelihood: Likelihood;
}

/** Each recorded value is what it says. */
export const literalReading: Reading = { key: "none", refusals: new Map(), likelihood: "likely" };

/** A part of a reading is as unlikely as the whole. */
export function leastLikely(...parts: readonly { readonly likelihood: Likelihood }[]): Likelihood {
  const has = (likelihood: Likelihood): boolean => parts.some((part) => part.likelihood === likelihood);
  return (["unlikely", "weaker"] as const).find(has) ?? "likely";
}

/** The options that state a reading, one for each of its parts. */
export function optionsOf({ key, owner, value, refusals }: Reading): readonly string[] {
  const texts = new Set([...refusals.values()].flat().map((response) => JSON.stringify(response)));
  const responses = texts.size === 0 ? ["none"] : [...texts];
  return [
    `--key ${key}`,
    ...(owner === undefined ? [] : [`--owner ${owner}`]),
    ...(value === undefined ? [] : [`--value ${value}`]),
    responses.map((text) => `--refusal ${/^\w+$/.test(text) ? text : `'${text}'`}`).join(" "),
  ];
}
