import type { InitialZnode } from "../../model/index.ts";

/** What an ensemble needs beyond settings, such as keys or host names. An empty one is the plain ensemble. */
export interface Deployment {
  /** Every server starts from a snapshot with these znodes. */
  readonly initialZnodes?: readonly InitialZnode[];
}
