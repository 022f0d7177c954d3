import { type Answer, type Trial, describeTrial } from "./comparison.ts";

/** Counts the checker's answers against the truth. An answer is undecided unless it is a pass or a violation. */
export class Tally {
  /** The breakages that the checker has rightly found. */
  readonly caught: Set<string> = new Set();
  /** The histories of correct systems. */
  readonly correct = { all: 0, undecided: 0 };
  /** The histories of broken systems that have no legal order. */
  readonly illegal = { all: 0, undecided: 0 };
  readonly wrong = { holds: 0, violated: 0 };
  #shortestWrong: string | undefined;

  add(trial: Trial, expected: "holds" | "violated", { outcome, detail }: Answer): void {
    const isDecided = outcome === "holds" || outcome === "violated";
    if (trial.breakage === undefined || expected === "violated") {
      const counts = expected === "holds" ? this.correct : this.illegal;
      counts.all++;
      if (!isDecided) counts.undecided++;
    }

    if (isDecided && outcome !== expected) {
      this.wrong[outcome]++;
      const text = `${describeTrial(trial)}\nexpected ${expected}, got ${outcome}: ${detail}`;
      if (text.length < (this.#shortestWrong?.length ?? Infinity)) this.#shortestWrong = text;
    } else if (outcome === "violated") this.caught.add(trial.breakage!);
  }

  /** The shortest history that got the wrong verdict. */
  get shortestWrong(): string | undefined {
    return this.#shortestWrong;
  }

  toString(): string {
    const { correct, illegal, wrong } = this;
    return (
      `${wrong.holds} wrong holds, ${wrong.violated} false violated, ` +
      `undecided ${correct.undecided} of ${correct.all} correct and ${illegal.undecided} of ${illegal.all} illegal`
    );
  }
}
