import { Random } from "../../../model/random.ts";
import { Sequential } from "./sequential.ts";
import { drawStep, drawWeights } from "./swarm.ts";

/** Random walks, each with its own weights (see `drawWeights`). */
export class Simulation extends Sequential {
  walks = 0;

  async run(seed: number, walksMax: number): Promise<void> {
    const random = new Random(seed);
    while (this.walks < walksMax && !this.stopped) {
      this.walks++;
      this.#walk(random);
      await this.yieldIfDue();
    }
    this.stop("depth");
  }

  #walk(random: Random): void {
    const { actions, initial } = this.program.model;
    const weights = drawWeights(actions, random);
    let node = this.initial(random.below(initial.length));
    let isNew = node !== undefined && this.add(node);
    while (node !== undefined && node.depth <= this.options.depthMax && !this.stopped) {
      const { row } = node;
      const effect = this.locateError(node, () => drawStep(this.program.transitions, row, weights, random));
      // This reports a deadlock, unless a fault that the walk leaves out is enabled.
      if (effect === undefined && this.options.deadlock) this.enabledEffects(node);
      const next = effect === undefined ? undefined : this.step(node, effect);
      this.audit(node, isNew);
      if (effect === undefined) return;
      node = next;
      isNew = node !== undefined && this.add(node);
      this.count(this.instanceOf(effect), isNew);
    }
  }
}
