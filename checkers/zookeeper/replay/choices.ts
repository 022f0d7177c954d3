/** A point at which the replay could continue in several ways. */
export interface ChoicePoint {
  /** The number of ways, and the index of the one that was taken. */
  readonly options: number;
  readonly chosen: number;
  /** The path that the choice affects. */
  readonly path: string;
  /** The step of the replay at which the choice was made. */
  readonly stepIndex: number;
}

/** The choices of one attempt up to a choice point, and a different one there. */
export interface Alternative {
  readonly chosen: readonly number[];
  /** The index of that choice point in `chosen`. */
  readonly pointIndex: number;
  readonly option: number;
}

/** The prefix for an attempt that makes the different choice. */
export function prefixOf({ chosen, pointIndex, option }: Alternative): readonly number[] {
  return [...chosen.slice(0, pointIndex), option];
}

/** The choices of one attempt: first those of a given prefix, then always the first option. */
export class Choices {
  #prefix: readonly number[] = [];
  readonly points: ChoicePoint[] = [];
  /** The current step of the replay. */
  stepIndex = 0;

  /** Begins another attempt. Its first `kept` choices are already made. */
  begin(prefix: readonly number[], kept: number): void {
    this.#prefix = prefix;
    this.points.length = kept;
  }

  choose(options: number, path: string): number {
    if (options <= 1) return 0;
    const chosen = Math.min(this.#prefix[this.points.length] ?? 0, options - 1);
    this.points.push({ options, chosen, path, stepIndex: this.stepIndex });
    return chosen;
  }

  /** The choices so far, as a prefix for other attempts. */
  get chosen(): readonly number[] {
    return this.points.map((point) => point.chosen);
  }

  /**
   * The alternatives to this attempt's own choices. Over all attempts, each appears exactly once. Only choice
   * points of `related` paths count. Those that affect `path` itself come last, in order of time, so that a
   * stack tries the latest of them first.
   */
  alternatives(path: string, related: (path: string) => boolean): Alternative[] {
    const onOtherPaths: Alternative[] = [];
    const onSamePath: Alternative[] = [];
    const { chosen } = this;
    for (let pointIndex = this.#prefix.length; pointIndex < this.points.length; pointIndex++) {
      const point = this.points[pointIndex] as ChoicePoint;
      if (!related(point.path)) continue;
      const list = point.path === path ? onSamePath : onOtherPaths;
      for (let option = point.options - 1; option >= 0; option--) {
        if (option !== point.chosen) list.push({ chosen, pointIndex, option });
      }
    }
    return [...onOtherPaths, ...onSamePath];
  }
}
