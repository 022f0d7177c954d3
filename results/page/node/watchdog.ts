import type * as inNode from "../../../checkers/support/watchdog.ts";

/* A browser can neither measure its heap nor terminate a function. The reader cancels the whole worker instead. */

export const terminated: unique symbol = Symbol("terminated");

export const runUntil: typeof inNode.runUntil = (_deadline, work) => work();

export const oldSpaceBytesMax: typeof inNode.oldSpaceBytesMax = () => Infinity;

export class Watchdog implements Pick<inNode.Watchdog, keyof inNode.Watchdog> {
  readonly deadline: number;

  constructor({ deadline }: inNode.WatchdogLimits) {
    this.deadline = deadline;
  }

  run(slice: (sliceEnd: number) => void): undefined {
    slice(Math.min(this.deadline, performance.now() + 100));
  }
}
