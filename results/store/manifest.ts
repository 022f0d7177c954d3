import type { LoadedPatches } from "../../model/defects/index.ts";
import type { EpisodesRecord, Outcome, Verdict, Observation } from "../../checkers/index.ts";
import type { formatVersions } from "../../model/formats/index.ts";
import type { Json, JsonObject, AutomaticRepair } from "../../model/index.ts";
import { plural } from "../../model/plural.ts";
import type { DefectReport } from "../defects/report.ts";
import type { SearchRecord } from "../schemas/search.ts";
import type { FailpointCoverage, RunEvidence } from "../schemas/run-evidence.ts";
import type { MachineLimit } from "../schemas/machine-limits.ts";

/**
 * What a directory of results holds and how it ended: `manifest.json`. It is written first, and replaced at
 * each step.
 */
export type Manifest = RunManifest | ExplorationManifest | ReproductionManifest;

/**
 * How far a run got. "running" and "checking" remain if the run was killed. "interrupted" means that its user
 * ended it early. "failed" means that the cluster failed.
 */
export type RunStatus = "running" | "checking" | "complete" | "interrupted" | "failed";

/** What all kinds of manifests have. */
export interface ManifestBase {
  readonly format: "zabcheck-run";
  readonly formatVersion: typeof formatVersions.manifest;
  /** zabcheck's version. */
  readonly zabcheck: string;
  /** The name of the parent folder: "register", "explore-zab". */
  readonly scenario: string;
  /**
   * The command that repeats it; null if there is none, as for a workload that a program has passed to `run`.
   */
  readonly command: string | null;
  readonly host: {
    readonly platform: string;
    readonly release: string;
    readonly architecture: string;
    readonly processors: number;
    readonly memoryBytes: number;
    readonly node: string;
  };
  /** ISO 8601. */
  readonly startedAt: string;
  readonly endedAt: string | null;
  /** The process that writes it, so that readers can check whether it is still alive. */
  readonly writer?: Json;
  readonly status: RunStatus;
  readonly error: string | null;
  readonly outcome: Outcome | null;
  readonly verdicts: readonly Verdict[];
}

/**
 * A workload on an ensemble. Together with the other files of its directory, it holds all that checking it
 * needs.
 */
export interface RunManifest extends ManifestBase {
  readonly kind: "run";
  readonly seed: number;
  /** Every option that determines the run, as a plan would give it (harness/run/spec.ts). */
  readonly spec: JsonObject & { readonly workload: string };
  /** Shows its maker that it is their own, so that they can repeat it without consent (harness/run/signature.ts). */
  readonly signature?: { readonly workingDirectory: string; readonly hmac: string };
  /** Two of those options, for readers that do not parse the spec. */
  readonly durationMs: number;
  readonly clients: number;
  readonly cluster: {
    readonly kind: "embedded" | "docker" | "connected" | "system" | "peers";
    readonly version: string;
    readonly servers: readonly string[];
    readonly voters: readonly string[];
  };
  /**
   * The images and the settings of real servers. `name` is the image or the distribution, if the user named
   * one.
   */
  readonly build?: {
    readonly name: string | null;
    readonly imageIds: readonly string[];
    readonly settings: { readonly [name: string]: string };
    readonly jvmFlags: readonly string[];
    readonly patches?: LoadedPatches;
  };
  /** As `--schedule` reads it. */
  readonly schedule: readonly Json[];
  /**
   * The families of faults that must take effect for the run to count. With "any", one fault of any family
   * must.
   */
  readonly requestedFaults: readonly string[] | "any";
  /** What was left out, because the machine cannot do it. Absent if there is nothing. */
  readonly machineLimits?: readonly MachineLimit[];
  /** The checks that a dimension or a setting has prevented. They have no verdict. */
  readonly notChecked?: readonly { readonly name: string; readonly reason: string }[];
  /** Present if the run has searched for failpoints. Its `schedule` is then what it has injected. */
  readonly failpoints?: FailpointCoverage;
  /** The directory of the run that this one repeats or shrinks, or the defect that it reproduces. */
  readonly origin?: { readonly kind: "replay" | "shrink" | "reproduction" | "trace"; readonly of: string };
  readonly operations: number;

  // What only the run itself could see. Each is stored as soon as it is known.
  /** The history's time 0 on the clock of the servers' logs, and on that of the recorded messages, in ms. */
  readonly logsZeroMs?: number;
  readonly messagesZeroMs?: number;
  /** The end of the workload, in ns of the history's time. */
  readonly stoppedNs?: number;
  /** Problems that change no verdict, such as a failed cleanup. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** The first step of the schedule that was not taken. */
  readonly stoppedAt?: string;
  /** What `--faults systematic` has tried. This run is one of its trials. */
  readonly search?: SearchRecord;
  /** What `--cluster peers` has played. This run is one of its episodes. */
  readonly episodes?: EpisodesRecord;
  /** Whether the servers served again at the end; or `startup`, if they never served. */
  readonly recovery?: Verdict;
  /** With a variant of a recipe: whether it has made a client act differently from the original. */
  readonly hasDeparted?: boolean;
  /** The servers that needed a repair after a fault. */
  readonly repairs?: readonly AutomaticRepair[];

  /** What the run has exercised; absent before it is checked. */
  readonly evidence?: RunEvidence;
  /** The checks that did not run, because such a run lacks their evidence. */
  readonly withoutEvidence?: readonly string[];
  /** What the application of `--app` did. */
  readonly observations?: readonly Observation[];
}

/** An exploration of a model. `exploration.json` has its bounds and its result. */
export interface ExplorationManifest extends ManifestBase {
  readonly kind: "exploration";
  readonly seed: number;
  readonly model: string;
  readonly variant: string | null;
  /** True if it looked for a witness, and so checked no property. */
  readonly showsWitness: boolean;
  /** What happened in its counterexample: "s1 and s4 both lead epoch 1". */
  readonly finding?: string;
}

/** The attempt to reproduce a known defect. Its verdicts are about its runs. */
export interface ReproductionManifest extends ManifestBase {
  readonly kind: "reproduction";
  /** The defect's id. */
  readonly defect: string;
  /** Their directories, relative to this one. */
  readonly runs: readonly string[];
  /** What its page shows; absent until it has ended. */
  readonly report?: DefectReport;
}

/** "register on zookeeper 3.9.5", "the model zab, variant half-quorum". */
export function titleOf(manifest: Manifest): string {
  switch (manifest.kind) {
    case "run": {
      const { scenario, cluster, build } = manifest;
      const { mutant, variant } = manifest.spec;
      // The version of an embedded ensemble already names a variant of the servers.
      const hasBuggyClients = typeof variant === "string" && !cluster.version.endsWith(variant);
      const workload = hasBuggyClients ? `${scenario} with seeded bug ${variant}` : scenario;
      const buildName = build?.name ? ` (${build.name})` : "";
      // "rules/skip-fsync.btm" becomes "skip-fsync".
      const mutation = typeof mutant === "string" ? ` with ${mutant.replaceAll(/^.*\/|\.btm$/g, "")}` : "";
      const patches = build?.patches?.loaded.length ?? 0;
      const patched = patches === 0 ? "" : `, with ${plural(patches, "patch", "patches")}`;
      return `${workload} on ${cluster.version}${buildName}${mutation}${patched}`;
    }
    case "exploration":
      return `the model ${manifest.model}${manifest.variant === null ? "" : `, variant ${manifest.variant}`}`;
    case "reproduction":
      return `reproducing ${manifest.defect}`;
  }
}
