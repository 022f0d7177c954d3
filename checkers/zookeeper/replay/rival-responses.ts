import { nodeName, parentPath } from "../../../model/sequential/znodes/index.ts";
import { getOrCreate } from "../../collections.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import type { Step } from "../history/steps.ts";
import type { Contradiction } from "./step-replayer.ts";

/**
 * Finds the later response that may be wrong instead of a contradicted one.
 *
 * For example, a delete of /a is unanswered, s1 does not find /a, and then s2 does. The replay believes s2,
 * and reports the read of s1. But the delete may as well have happened, and s2 has missed it. The response of
 * s2 is the *rival*.
 */
export class RivalResponses {
  readonly #answered: readonly Step[];
  readonly #showingByPath = new Map<string, readonly Step[]>();

  constructor(answered: readonly Step[]) {
    this.#answered = answered;
  }

  /**
   * The first response that shows a survivor. There is no rival if several servers show one, because a fault
   * of one of them would not explain the others. Nor is there one if a write does, which the leader decides.
   */
  find({ step, survivors }: Contradiction): Step | undefined {
    const responses = survivors
      .flatMap((path) => this.#responsesShowing(path))
      .filter(({ zxid }) => zxid >= step.zxid)
      .sort((a, b) => a.completedAt - b.completedAt);
    const [first] = responses;
    if (first === undefined || first.completedAt <= step.completedAt) return undefined;
    return responses.every(({ server, isWrite }) => server === first.server && !isWrite) ? first : undefined;
  }

  #responsesShowing(path: string): readonly Step[] {
    return getOrCreate(this.#showingByPath, path, () => this.#answered.filter((step) => shows(step, path)));
  }
}

/** True if the response lists the znode, or has its Stat. */
function shows(step: Step, path: string): boolean {
  let isShown = step.path === parentPath(path) && step.children?.includes(nodeName(path)) === true;
  forEachStat(step, (pathOfStat) => {
    isShown ||= pathOfStat === path;
  });
  return isShown;
}
