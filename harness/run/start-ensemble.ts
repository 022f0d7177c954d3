import { checkEvidence, historyInMemory } from "../../checkers/index.ts";
import { ServedCluster, serverVariants } from "../../clusters/index.ts";
import { InputError, type Event } from "../../model/index.ts";
import { RequestedFaults, type ServedState } from "../schedules/requested-faults.ts";
import { SeenMessages } from "../schedules/seen-messages.ts";
import { hintOfNames } from "../io/terminal/names.ts";
import { runOwnChecks } from "../workloads/checks.ts";
import type { Check } from "../workloads/workload.ts";
import { isServerVariant } from "./clusters.ts";
import type { RunReport } from "./library.ts";
import { parseRunSpec } from "./parse-spec.ts";
import type { RunOptions } from "./spec.ts";

/**
 * The options of `zabcheck run` that apply to an ensemble for a test. `variant` seeds a bug into its servers.
 */
export type EnsembleOptions = Pick<RunOptions, "servers" | "observers" | "seed" | "variant">;

/**
 * A simulated ZooKeeper ensemble in this process. It serves any client on the loopback interface, and writes
 * no files.
 */
export interface TestEnsemble extends AsyncDisposable {
  /** What a client connects to: "127.0.0.1:40001,127.0.0.1:40002,127.0.0.1:40003". */
  readonly connect: string;
  readonly ports: readonly number[];
  /** What all clients have asked and were answered so far, with their sessions and watch events. */
  readonly history: readonly Event[];
  /**
   * Takes steps in the notation of docs/schedules.md: `fault("kill leader", "wait 2s", "heal")`,
   * `fault("expire all")`. Rejects with InputError for a text that is not a step, and with OperationError for
   * a step that cannot be taken.
   */
  fault(...steps: readonly string[]): Promise<void>;
  /** Undoes all faults, and waits until every server serves again. */
  heal(): Promise<void>;
  /** The role of each server, the connected clients, and the faults in force. */
  state(): Promise<ServedState>;
  /**
   * Checks the history so far by ZooKeeper's guarantees, and by these checks. The verdict is `unknown` if
   * nothing was answered, or if one of these checks was not exercised.
   */
  check(...checks: readonly Check[]): Promise<Pick<RunReport, "verdict" | "checks">>;
  /** Closes every port. `await using` calls it. Idempotent. */
  stop(): Promise<void>;
}

/**
 * Starts an ensemble on free ports, and resolves when it serves. Throws InputError for wrong options.
 *
 * @example
 * import { startEnsemble } from "zabcheck/harness";
 *
 * await using zk = await startEnsemble();
 * console.log(zk.connect); // the connect string for your client
 * await zk.fault("kill leader");
 * const { verdict } = await zk.check();
 */
export async function startEnsemble(options: EnsembleOptions = {}): Promise<TestEnsemble> {
  const allowed = ["servers", "observers", "seed", "variant"];
  const other = Object.keys(options).find((name) => !allowed.includes(name));
  if (other !== undefined) throw new InputError(`unknown option '${other}'`, hintOfNames(other, allowed));
  // The parser needs a workload, although none runs here. `String` makes its errors name an option by its
  // key, and not by its flag.
  const { seed, servers, observers, variant } = parseRunSpec("register", options, String);
  if (variant !== undefined && !isServerVariant(variant))
    throw new InputError(`unknown variant '${variant}'`, hintOfNames(variant, Object.keys(serverVariants)));
  const history: Event[] = [];
  const cluster: ServedCluster = new ServedCluster({
    seed,
    servers,
    observers,
    port: 0,
    ...(variant === undefined ? {} : { variant }),
    record: (event) => history.push({ index: history.length, time: cluster.clock.now(), ...event }),
  });
  const faults = new RequestedFaults(cluster, new SeenMessages(cluster));
  await cluster.start();
  const stop = (): Promise<void> => {
    faults.stop();
    return cluster.stop();
  };
  return {
    connect: cluster.addresses,
    ports: cluster.ports,
    history,
    fault: async (...steps) => faults.performSteps(steps),
    heal: () => faults.heal(),
    state: () => faults.state(),
    async check(...ownChecks) {
      const source = historyInMemory([...history]);
      const { outcome, verdicts } = await checkEvidence({
        history: source,
        requests: {},
        ...(await runOwnChecks({ checks: ownChecks, testsResponses: true }, source)),
      });
      return { verdict: outcome, checks: verdicts };
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
