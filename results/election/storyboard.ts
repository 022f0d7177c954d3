import type { MessageArrow } from "../../checkers/models/index.ts";
import type { Picture } from "../../model/index.ts";

/** What the workspace draws: the path of a model, or the part of a history that explains a violation. */
export interface Storyboard {
  readonly lanes: readonly string[];
  readonly arrows: readonly MessageArrow[];
  /** Steps that break the connection between two lanes. */
  readonly cuts?: readonly { readonly step: number; readonly from: string; readonly to: string }[];
  /** The first one is the state before anything happens. */
  readonly frames: readonly StoryboardFrame[];
  /** The lanes and the items of pictures that the violation is about. */
  readonly marked: readonly string[];
  /** The step of the violation; by default the last. */
  readonly violatedAt?: number;
}

/** One step, and the state after it. */
export interface StoryboardFrame {
  readonly text: string;
  /** The same in the terms of the model or the history. */
  readonly title: string;
  readonly lane: string;
  readonly isFault: boolean;
  readonly picture: Picture;
}
