import type { z } from "zod";
import type { ServerName } from "../../clusters/index.ts";
import type { Verdict } from "../../checkers/index.ts";
import type { Event } from "../../model/index.ts";
import type { Random } from "../../model/random.ts";
import type { Session, SessionOptions } from "../run/session.ts";
import type { World } from "../run/world.ts";

/** A worker: its number, its own random numbers, its sessions and its pace. */
export interface Worker {
  readonly number: number;
  readonly world: World;
  readonly random: Random;
  /** Creates a session. It connects with its first operation. */
  session(options?: Partial<SessionOptions>): Session;
  /** Waits between operations to keep the rate. Returns false when it is time to stop. */
  pace(): Promise<boolean>;
}

/** Judges a history. Returns several verdicts if one pass answers several questions. */
export interface Check {
  /** The verdict's name, even if the check fails with an error. */
  readonly name: string;
  run(history: readonly Event[]): Promise<Verdict | readonly Verdict[]>;
}

/**
 * The final phase of a worker, after its work, when all faults are undone and before the final reads. It finishes
 * what it has begun, shows once more that it can make progress, and closes its session. `world.stopping` becomes true
 * when time is up.
 */
export type Settle = () => Promise<void>;

/**
 * What clients do with an ensemble, and how the history is judged. A workload runs on every kind of cluster. To add one,
 * create a file in this folder and list it in `index.ts`.
 */
export interface Workload<Options> {
  /** The name in `zabcheck run NAME`. */
  readonly name: string;
  /** One line for `--help`. */
  readonly summary: string;
  /** Converts the texts of `--option name=value` to values, and adds defaults. */
  readonly options: z.ZodType<Options>;
  /** Creates what the workers need, before the first fault. */
  setup(session: Session, options: Options): Promise<void>;
  /** The work of one worker, until `pace` says stop. Returns its final phase, if any. */
  work(worker: Worker, options: Options): Promise<Settle | void>;
  /** Makes the final reads through a session on one server. Called for each server after all faults are undone. */
  read(session: Session, server: ServerName, options: Options): Promise<void>;
  readonly checks: readonly Check[];
}

/** A workload with its options. The table of workloads does not know the type of the options. */
export interface PreparedWorkload {
  readonly name: string;
  readonly options: object;
  setup(session: Session): Promise<void>;
  work(worker: Worker): Promise<Settle | void>;
  read(session: Session, server: ServerName): Promise<void>;
  /** True if the clients are third-party programs. */
  readonly hasPrograms?: true;
  /** Resolves when all workers have begun, if that takes time. Faults wait for it. */
  begun?(world: World): Promise<void>;
  /** Ends what the workload has started besides sessions. Called no matter how the run ends. */
  end?(): Promise<void>;
  readonly checks: readonly Check[];
}

export interface WorkloadEntry {
  readonly name: string;
  readonly summary: string;
  /** Throws InputError for an unknown option or an invalid value. */
  prepare(options: Readonly<Record<string, string>>): PreparedWorkload;
}
