import type { EpisodeFailure } from "../../../checkers/index.ts";
import type { Played } from "../../../clusters/peers/index.ts";
import { titleOf } from "./kind.ts";

/** What experiments have shown about a deviation. */
export type Explanation = Pick<EpisodeFailure, "causes" | "baseline" | "passesOn" | "isUnrepeated">;

function rankOf({ causes, isUnrepeated }: EpisodeFailure): number {
  return causes !== undefined ? 2 : Number(isUnrepeated === true);
}

/** Counts failures by title, and keeps the worst and shortest episode of each. */
export class Failures {
  readonly #byTitle = new Map<string, { readonly failure: EpisodeFailure; readonly played: Played }>();

  /** The worst come first. */
  get all(): readonly EpisodeFailure[] {
    return [...this.#byTitle.values()]
      .map(({ failure }) => failure)
      .toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  get worst(): Played | undefined {
    const [failure] = this.all;
    return failure && this.#byTitle.get(titleOf(failure))!.played;
  }

  add(played: Played, explanation: Explanation): void {
    const { kind, saw, allowed } = played.deviation!;
    const found = { kind, saw, allowed, episode: played.episode, count: 1, ...explanation };
    const earlier = this.#byTitle.get(titleOf(found));
    const isBetter =
      earlier === undefined ||
      (rankOf(found) - rankOf(earlier.failure) || played.steps.length - earlier.played.steps.length) < 0;
    const kept = isBetter ? { failure: found, played } : earlier;
    const count = (earlier?.failure.count ?? 0) + 1;
    this.#byTitle.set(titleOf(found), { ...kept, failure: { ...kept.failure, count } });
  }
}
