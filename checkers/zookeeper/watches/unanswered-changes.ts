import { parentPath } from "../../../model/sequential/znodes/index.ts";
import type { Step } from "../history/steps.ts";
import { requestsOf } from "../replay/unanswered-writes.ts";

/** The paths that unanswered writes may have changed. */
export class UnansweredChanges {
  readonly #paths = new Set<string>();
  /** The prefixes of sequential nodes that may have been created. */
  readonly #prefixes = new Set<string>();
  #mayRepeat = false;

  constructor(openSteps: readonly Step[]) {
    for (const step of openSteps) {
      this.#mayRepeat ||= step.op === "multi";
      for (const part of requestsOf(step)) {
        this.#paths.add(part.path).add(parentPath(part.path));
        if (part.op === "create" && part.mode.includes("sequential")) this.#prefixes.add(part.path);
      }
    }
  }

  mayChange(path: string): boolean {
    if (this.#paths.has(path)) return true;
    for (const prefix of this.#prefixes) if (path.startsWith(prefix)) return true;
    return false;
  }

  /** True if one write may have changed a path more than once. */
  get mayRepeat(): boolean {
    return this.#mayRepeat;
  }
}
