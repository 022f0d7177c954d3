import type { Value } from "./value.ts";

/** A state as a picture: one box for each server, client or other part. */
export type Picture = readonly PicturePart[];

/** One box of a picture. If it has the name of a lane, the lane shows its role and its epoch. */
export interface PicturePart {
  readonly name: string;
  /** A word or two: "leader", "waiting". */
  readonly role?: string;
  /** The colour of the role. */
  readonly tone?: "leads" | "follows" | "looks" | "down";
  readonly epoch?: number;
  /** What else a reader should know, in a few words each: "follows s1". */
  readonly facts?: readonly string[];
  readonly rows?: readonly PictureRow[];
}

/** A log, a queue or a list. */
export interface PictureRow {
  readonly label: string;
  readonly items: readonly PictureItem[];
}

/** A transaction, a znode or any other element. Items with the same text are the same thing. */
export interface PictureItem {
  readonly text: string;
  /** For transactions. They are drawn in columns, so that a hole in one log stands out. */
  readonly state?: "proposed" | "on disk" | "committed" | "lost";
  /** Lines below the text: "owner c1". */
  readonly notes?: readonly string[];
}

/** The end of a counterexample. */
export interface Breach<State> {
  readonly property: string;
  /** The parameter list for which the property is false. */
  readonly parameters: readonly Value[];
  /** The states before and after the last step. */
  readonly before: State;
  readonly now: State;
}

/** What happened in a counterexample. */
export interface BreachDescription {
  /** One sentence without a full stop: "s1 and s4 both lead epoch 1". */
  readonly sentence: string;
  /** The parts and items of the picture that it is about, by their names and texts. */
  readonly marked?: readonly string[];
}
