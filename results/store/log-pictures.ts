import type { Picture } from "../../model/index.ts";

/** A picture, and the names of its parts and items that a violation is about. */
export interface MarkedPicture {
  readonly picture: Picture;
  readonly marked: readonly string[];
}

/** The last state of the counterexample that a run follows. */
export interface ModelPicture extends MarkedPicture {
  /** What happened in the model. */
  readonly sentence: string;
  /** The model's name for each letter of the run's steps: "s1" for "L". */
  readonly cast: { readonly [letter: string]: string };
}

/** `logs.json` of a run: what its servers have on their disks at the end. */
export interface LogPictures {
  readonly servers: MarkedPicture;
  readonly model?: ModelPicture;
}
