/**
 * Identities: the opaque names of servers and clients.
 *
 * For the compiler an identity is one of a few unique symbols. So identities can index tables and be tested
 * for equality, but `a < b` and `a + b` do not compile, and a model cannot depend on the order of its servers
 * by accident.
 *
 * At run time an identity is a text: "<s1>". So a table of identities is an ordinary object: `Object.values`,
 * `for ... in`, `{ ...table }` and `JSON.stringify` see its entries. And a text that is built from an
 * identity, such as a path, still says which one it mentions.
 */

declare const aServer: unique symbol;
declare const anotherServer: unique symbol;
declare const aClient: unique symbol;
declare const anotherClient: unique symbol;

/** One server of a set. The compiler's two members stand for any number of servers. */
export type Server = typeof aServer | typeof anotherServer;
/** One client of a set. */
export type Client = typeof aClient | typeof anotherClient;
export type Identity = Server | Client;

/** An entry for each identity: `role[server]`. */
export type Table<I extends Identity, T> = { [K in I]: T };
export type PerServer<T> = Table<Server, T>;
export type PerClient<T> = Table<Client, T>;
/** An entry for each ordered pair: `channel[from][to]`. */
export type PerPair<T> = PerServer<PerServer<T>>;

/** A fixed set of identities that a model ranges over. */
export interface IdentitySet<I extends Identity> {
  readonly kind: "identities";
  readonly members: readonly I[];
  /** True if states that differ only by a permutation of the members count as one state under symmetry. */
  readonly symmetric: boolean;
}

/**
 * `count` identities named `prefix1`, `prefix2`, ...: the same ones at each call with the same arguments.
 */
export function servers(
  count: number,
  options: { symmetric: boolean; prefix?: string } = { symmetric: false },
): IdentitySet<Server> {
  return identities<Server>(count, options.prefix ?? "s", options.symmetric);
}

/** Like `servers`, for clients. */
export function clients(
  count: number,
  options: { symmetric: boolean; prefix?: string } = { symmetric: false },
): IdentitySet<Client> {
  return identities<Client>(count, options.prefix ?? "c", options.symmetric);
}

function identities<I extends Identity>(count: number, prefix: string, symmetric: boolean): IdentitySet<I> {
  const members = Array.from({ length: count }, (_, index) => identityNamed(`${prefix}${index + 1}`) as I);
  return { kind: "identities", members, symmetric };
}

/** The identity of a name: "s1". */
export function identityNamed(name: string): Identity {
  // The compiler takes this text for a symbol. `mention` is the cast in the other direction.
  return `<${name}>` as unknown as Identity;
}

/** Whether a value, or the key of a record, is an identity. */
export function isIdentity(value: unknown): value is Identity {
  // `startsWith` only spares most texts the slower pattern.
  return typeof value === "string" && value.startsWith("<") && /^<[^<>]+>$/.test(value);
}

/** The name of an identity: "s1". */
export function nameOf(identity: Identity): string {
  return mention(identity).slice(1, -1);
}

/**
 * An identity within a text, as in a path or a GUID: "<s1>". Symmetry renames the identities that texts
 * mention, too. Such texts may be compared for equality, never by order.
 */
export function mention(identity: Identity): string {
  return identity as unknown as string;
}

/** A text in which each identity is replaced. Identities that the permutation does not name stay. */
export function renamed(text: string, permutation: ReadonlyMap<Identity, Identity>): string {
  if (!text.includes("<")) return text;
  const imageOf = (identity: string): string | undefined =>
    permutation.get(identity as unknown as Identity) as string | undefined;
  // A text that is just one identity needs only a lookup. In others, such as "/lock/<c1>", all identities
  // are replaced in one pass, so a swap of two does not undo itself.
  return imageOf(text) ?? text.replaceAll(/<[^<>]+>/g, (found) => imageOf(found) ?? found);
}

/**
 * The position of an identity in its set, for protocols that order their servers. Throws TypeError if the set
 * is symmetric.
 */
export function rank<I extends Identity>(set: IdentitySet<I>, identity: I): number {
  if (set.symmetric)
    throw new TypeError(`${nameOf(identity)} has no rank, because its set is declared symmetric`);
  return set.members.indexOf(identity);
}

/** A table with an entry for each member. */
export function table<I extends Identity, T>(set: IdentitySet<I>, entry: (identity: I) => T): Table<I, T> {
  const result = {} as Table<I, T>;
  for (const member of set.members) result[member] = entry(member);
  return result;
}

/** Every pair (a, b), including a = b: TLA+'s `\E a \in A, b \in B`. */
export function product<A extends Identity, B extends Identity>(
  first: IdentitySet<A>,
  second: IdentitySet<B>,
): readonly (readonly [A, B])[] {
  return first.members.flatMap((a) => second.members.map((b) => [a, b] as const));
}

/** Every pair of two different members. */
export function pairs<I extends Identity>(set: IdentitySet<I>): readonly (readonly [I, I])[] {
  return product(set, set).filter(([a, b]) => a !== b);
}

/** Each member alone, as a parameter list. */
export function each<I extends Identity>(set: IdentitySet<I>): readonly (readonly [I])[] {
  if (typeof arguments[1] === "object")
    throw new TypeError("each takes one set; use pairs or product for two");
  return set.members.map((member) => [member] as const);
}
