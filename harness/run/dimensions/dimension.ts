import type { Deployment, Settings } from "../../../clusters/index.ts";
import type { Random } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";

/**
 * One way in which a run on real servers can differ from the plain one, such as TLS or a flood of requests.
 * With `--vary`, the seed switches each on or off (swarm testing; Groce et al., ISSTA 2012).
 */
export interface Dimension {
  /** The name in `--dimensions`. It is that of a family of faults only if the dimension adds that family. */
  readonly name: string;
  /** One line for the reference. */
  readonly summary: string;
  /** The share of runs that have it, among those that it fits. */
  readonly share: number;
  /** A larger share for the runs that have one of these faults. */
  readonly shareWith?: { readonly [faults: string]: number };
  /** The first release that can run with it. A release ignores a setting that it does not know. */
  readonly since?: string;
  /** The jars that a build needs for it, such as "jetty-server". */
  readonly libraries?: readonly string[];
  /** The only workloads that it fits. */
  readonly workloads?: readonly string[];
  /** Earlier dimensions, without which it does nothing. */
  readonly needs?: readonly string[];
  /** The dimensions and faults that it does not fit, as `--dimensions` and `--faults` name them. */
  readonly excludes?: readonly string[];
  /** The workloads and faults with which it could leave a run's own checks unexercised. A user may still name it. */
  readonly notDrawnWith?: readonly string[];
  /** The dimensions whose checks it weakens. A run with it does not count for them in a style's `firstRuns`. */
  readonly weakens?: readonly string[];
  /** The check for which it exists. A nightly run has not decided the dimension until a job has exercised that. */
  readonly check?: string;
  /** True if it takes much processor time, or makes a run much longer. A run enables only a few of these. */
  readonly isHeavy?: true;
  /** True if it fits only runs without faults. */
  readonly isQuiet?: true;
  /** Chooses its values. `random` is its own stream of the seed, so other dimensions do not change them. */
  draw(random: Random): Effect;
}

/** What a dimension changes in a run. A later dimension wins over an earlier one, and the user over both. */
export interface Effect {
  /** Defaults for options of the run. */
  readonly options?: RandomOptions;
  /** Defaults for options of the workload. */
  readonly workloadOptions?: { readonly [name: string]: string };
  /** Families of faults that the run gets besides its others. */
  readonly faults?: readonly string[];
  /** Factors for the length of a fault, and for the time until the next. */
  readonly pace?: { readonly hold: number; readonly gap: number };
  /** The share of the faults on a minority that last until the others serve. */
  readonly longFaultShare?: number;
  /** For zoo.cfg. */
  readonly settings?: Settings;
  readonly jvmFlags?: readonly string[];
  readonly deployment?: Deployment;
  readonly loads?: readonly Load[];
  /** By a check's name: why it says nothing about such a run. The verdict lists it as not checked. */
  readonly prevents?: { readonly [check: string]: string };
}

/** The options of a run that a dimension may set. */
export interface RandomOptions {
  readonly clients?: number;
  readonly servers?: number;
  readonly observers?: number;
  readonly firstId?: number;
  readonly diskEvents?: boolean;
}

/** Requests beside those of the workload. The history records them, so the same checks judge them. */
export interface Load {
  /** Runs after the workload's setup, before the first fault. */
  setup?(session: Session): Promise<void>;
  /**
   * Runs until `context.stopping` at the latest. `timeMs` is the planned length of the run. It does not run
   * if steps direct the clients.
   */
  work?(context: RunContext, timeMs: number): Promise<void>;
  /** The most memory that it adds to a run, as a number of ordinary operations. */
  readonly weight?: number;
}
