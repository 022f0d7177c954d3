/* Moves, situations and deviations are data. Code compares that data, and only people read its sentences. */

/** The sentence for each kind of some data. */
export type Words<Data extends { readonly kind: string }> = {
  readonly [kind in Data["kind"]]: (data: Data & { readonly kind: kind }) => string;
};

export function inWordsOf<Data extends { readonly kind: string }>(words: Words<Data>, data: Data): string {
  return words[data.kind as Data["kind"]](data);
}

/** The same text for equal records without nested ones, in whatever order they have their fields. */
export function keyOf(record: object): string {
  return Object.entries(record).map(String).toSorted().join();
}
