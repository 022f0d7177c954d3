/** Where a guarantee is stated. */
export const sources = {
  paper: "Hunt et al., USENIX ATC 2010, section 2",
  zab: "Junqueira et al., DSN 2011",
  consistency: "Programmer's Guide, Consistency Guarantees",
  guide: "Programmer's Guide, and the API",
  recipes: "ZooKeeper Recipes and Solutions",
  linearizability: "Herlihy and Wing, TOPLAS 1990",
  fencing: "Burrows, OSDI 2006, section 2.4",
  servers: "the behaviour of stock servers",
  zabcheck: "zabcheck",
} as const;

/** What a built-in check declares. docs/reference/checks.md is generated from these rows. */
export interface CheckRow {
  /** What it guarantees, in one sentence. */
  readonly meaning: string;
  readonly source: keyof typeof sources;
  /** What it needs in order to run at all. */
  readonly evidence: string;
  /**
   * Its *cover condition*: the situation in which it could have failed, like `sometimes` in Stateright. It
   * completes "the evidence lacks ...".
   */
  readonly cover: string;
  /** What to change in a run that did not meet that condition, unless more time is all that it takes. */
  readonly advice?: string;
}
