import type { RunFlags } from "./flags.ts";

/** The options that differ between runs whose schedule consists of steps. */
export interface StepsRun extends Pick<RunFlags, "rate" | "option" | "seed" | "results"> {
  readonly release: string;
}

/** The options of a run in which three stock servers take steps while clients write. */
export function flagsForSteps(given: StepsRun): RunFlags {
  return {
    cluster: "docker",
    servers: 3,
    faults: "none",
    // The schedule ends the run earlier.
    time: 180_000,
    clients: 10,
    sessionTimeout: 10_000,
    ...given,
  };
}
