import type { FaultKind } from "../../../model/fault.ts";
import type { Support } from "../../cluster.ts";
import { type ProbeEnvironment, faultEntries } from "./index.ts";

/** Tries a fault in a temporary container. Returns the reason if this machine cannot inject it. */
type Probe = (environment: ProbeEnvironment) => Promise<string | undefined>;

/** Finds out which kinds of fault work for one ensemble on this machine. Each probe runs once. */
export class FaultProbes {
  readonly #createEnvironment: () => Promise<ProbeEnvironment>;
  /** Created when it is first needed. */
  #environment: Promise<ProbeEnvironment> | undefined;
  /** The key is the function itself, so faults that share a probe also share its result. */
  readonly #results = new Map<Probe, Promise<string | undefined>>();

  constructor(createEnvironment: () => Promise<ProbeEnvironment>) {
    this.#createEnvironment = createEnvironment;
  }

  async supports(kind: FaultKind): Promise<Support> {
    const { how, whyUnsupported, probe } = faultEntries[kind];
    this.#environment ??= this.#createEnvironment();
    const environment = await this.#environment;

    const ensembleLimit = whyUnsupported?.(environment);
    if (ensembleLimit !== undefined) return { supported: false, reason: ensembleLimit };
    const machineLimit = probe === undefined ? undefined : await this.#runOnce(probe, environment);
    if (machineLimit !== undefined) return { supported: false, reason: machineLimit, isMachineLimit: true };
    return { supported: true, how };
  }

  #runOnce(probe: Probe, environment: ProbeEnvironment): Promise<string | undefined> {
    const result = this.#results.get(probe) ?? probe(environment);
    this.#results.set(probe, result);
    return result;
  }
}
