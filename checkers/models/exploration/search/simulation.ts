import { Random } from "../../../../model/random.ts";
import { Sequential, type PathNode } from "./sequential.ts";
import { runInSlices } from "./slices.ts";
import { drawStep, drawWeights } from "./swarm.ts";

/** Random walks, each with its own weights (see `drawWeights`). */
export class Simulation extends Sequential {
  walks = 0;

  async run(seed: number, walksMax: number): Promise<void> {
    const hasEnded = await runInSlices(this.#takeWalks(seed, walksMax), this.options.deadline);
    // Walks never show that all states were explored, so they must not end as `complete`. If the search has
    // stopped already, its first reason stays.
    this.stop(hasEnded ? "depth" : "time");
  }

  *#takeWalks(seed: number, walksMax: number): Generator<void> {
    const random = new Random(seed);
    const { actions, initial } = this.program.model;
    while (this.walks < walksMax && !this.stopped) {
      this.walks++;
      const weights = drawWeights(actions, random);
      const start = this.startPath(random.below(initial.length));
      if (start !== undefined) this.#walk(start, weights, random);
      if (performance.now() > this.options.deadline) this.stop("time");
      yield;
    }
  }

  /** Takes random steps until none can be drawn, one leaves the constraint, or the walk is long enough. */
  #walk(start: PathNode, weights: readonly number[], random: Random): void {
    let node = start;
    let isNew = this.markVisited(node);
    while (node.depth <= this.options.depthMax && !this.stopped) {
      const { row } = node;
      const record = this.locateError(node, () => drawStep(this.program.transitions, row, weights, random));
      if (record === undefined) {
        // This need not be a deadlock, because a fault that the walk leaves out may be enabled.
        if (this.options.deadlock) this.checkDeadlock(node);
        this.audit(node, isNew);
        return;
      }

      const next = this.takeStep(node, record);
      this.audit(node, isNew);
      const isNextNew = next !== undefined && this.markVisited(next);
      this.countStep(record, isNextNew);
      // The step has left the model's constraint.
      if (next === undefined) return;
      node = next;
      isNew = isNextNew;
    }
  }
}
