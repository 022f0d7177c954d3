/** The strings that the workload `api` puts into paths, values and ACLs. */
export interface Alphabet {
  /** The names in its tree. The first is a prefix of the second, which a careless comparison confuses. */
  readonly names: readonly [string, string];
  /** The end of each value, and of the names of some znodes and users. */
  readonly ending: string;
  /** The end of each value besides. It need not be valid in a path. */
  readonly dataEnding: string;
  /** Two users with their passwords. */
  readonly logins: readonly [string, string];
}

export const ascii: Alphabet = {
  names: ["a", "ab"],
  ending: "",
  dataEnding: "",
  logins: ["alice:a", "bob:b"],
};

/**
 * Characters of two and three bytes in UTF-8, and in values also one of four. The long name has those next to
 * the ranges that paths must not have (PathUtils), and the line separator U+2028. Normalization would change
 * U+F900.
 */
export const unicode: Alphabet = {
  names: ["é", "é\u00a0\u2028\ud7ff\uf900\uffef"],
  ending: "ж日",
  dataEnding: "🦓",
  logins: ["zoë:pässwörd", "борис:密码"],
};
