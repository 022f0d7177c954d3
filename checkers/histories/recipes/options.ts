/** What the check of a recipe may know, and spend. */
export interface RecipeOptions {
  /**
   * Whether each client makes all its calls as one process, also after a timeout. By default, a new process may
   * continue one that has timed out, as in Jepsen.
   */
  readonly keepsProcessNames?: boolean;
  /** The time for its searches; a minute by default. Beyond it, the verdict is `unknown`. */
  readonly timeMs?: number;
}

export function deadlineOf({ timeMs = 60_000 }: RecipeOptions): number {
  return performance.now() + timeMs;
}
