import type { Counterexample, PathDetails } from "../../../checkers/exploration/index.ts";
import type { Model, Picture, PictureItem } from "../../../model/index.ts";

/** The steps of a path by their numbers, from 1. */
export interface RankedSteps {
  /** The step that breaks the property, and a loop. */
  readonly needed: readonly number[];
  /** The others. Those that tell the most come first, and among equals the later ones. */
  readonly others: readonly number[];
}

/**
 * Ranks steps for a screen that cannot hold them all. A step counts for being a fault, for having an explanation, for changing what
 * the finding marks in the picture, and a little for changing any role or epoch, or for adding an item.
 */
export function rankSteps(
  { actions }: Pick<Model<unknown>, "actions">,
  { steps, length, loop }: Pick<Counterexample, "steps" | "length" | "loop">,
  { steps: details, pictures = [], finding }: Omit<PathDetails, "properties">,
): RankedSteps {
  const marked = new Set(finding?.marked);
  const weightOf = (step: number): number => {
    const changes = (view: (picture: Picture) => unknown): number =>
      Number(JSON.stringify(view(pictures[step - 1] ?? [])) !== JSON.stringify(view(pictures[step] ?? [])));
    const isFault = actions.some(({ name, fault }) => fault === true && name === steps[step - 1]!.action);
    return (
      4 * Number(isFault) +
      4 * Number(details[step - 1]!.explanation !== null) +
      4 * changes((picture) => statesOfItems(picture, marked)) +
      2 * changes((picture) => rolesIn(picture.filter(({ name }) => marked.has(name)))) +
      changes(rolesIn) +
      changes((picture) => new Set(itemsIn(picture).map(({ text }) => text)).size)
    );
  };
  const all = steps.map((_, index) => index + 1);
  const needed = all.filter((step) => step === length - 1 || step > (loop?.at ?? Infinity));
  const others = all
    .filter((step) => !needed.includes(step))
    .map((step) => ({ step, weight: weightOf(step) }))
    .toSorted((one, other) => other.weight - one.weight || other.step - one.step);
  return { needed, others: others.map(({ step }) => step) };
}

function itemsIn(picture: Picture): readonly PictureItem[] {
  return picture.flatMap(({ rows = [] }) => rows.flatMap(({ items }) => items));
}

function rolesIn(picture: Picture): unknown {
  return picture.map(({ role, epoch }) => [role, epoch]);
}

/** The states in which marked items occur, wherever that is: the first commit of a write tells more than its copies. */
function statesOfItems(picture: Picture, marked: ReadonlySet<string>): unknown {
  const states = itemsIn(picture)
    .filter(({ text }) => marked.has(text))
    .map(({ text, state, notes }) => [text, state, notes].join());
  return [...new Set(states)].toSorted();
}
