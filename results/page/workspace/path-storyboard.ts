import type { DescribedPath } from "../../../checkers/models/index.ts";
import type { Storyboard } from "../../election/index.ts";
import { defaultPictures } from "./default-picture.ts";
import { explainedAt, wordsAt } from "./path.ts";

/** A model's path as the workspace draws it. A model without pictures shows its variables. */
export function storyboardOf(shownPath: DescribedPath): Storyboard {
  const { path, details, spaceTime } = shownPath;
  const frames = (details.pictures ?? defaultPictures(path)).map((picture, step) => ({
    text: explainedAt(shownPath, step),
    title: wordsAt(shownPath, step),
    lane: path.steps[step - 1]?.actor ?? "",
    isFault: path.steps[step - 1]?.fault === true,
    picture,
  }));
  return { ...spaceTime, frames, marked: details.finding?.marked ?? [], violatedAt: path.length - 1 };
}
