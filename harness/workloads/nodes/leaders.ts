import { OperationError, unnamedRole } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { type ApplicationNode, startMs } from "./application-node.ts";
import type { Environment } from "./process-handle.ts";
import { Probe } from "./probe.ts";
import { waitUntil } from "./wait.ts";

/** A system hands out its roles one by one. They count as complete if none has appeared for this time. */
const newRolesMs = 3000;
/** If every probe succeeds, they may be about to print their first role. */
const firstRoleMs = 20_000;

/** Who holds which role in an application, by the probes of its nodes. */
export class Leaders {
  readonly #context: RunContext;
  readonly #namedRoles = new Set<string>();
  readonly #probes: readonly Probe[];

  constructor(
    nodes: readonly ApplicationNode[],
    command: string,
    environment: Environment,
    context: RunContext,
  ) {
    this.#context = context;
    this.#probes = nodes.map((node) => new Probe(node, command, environment, this.#namedRoles));
  }

  /** All that any probe has shown so far. There is at least one. */
  get roles(): readonly string[] {
    return this.#namedRoles.size === 0 ? [unnamedRole] : [...this.#namedRoles].sort();
  }

  /** Among named roles, the unnamed one stands for the first. */
  holdersOf(role: string, sinceNs?: number): readonly ApplicationNode[] {
    const wanted = role === unnamedRole ? this.roles[0]! : role;
    return this.#probes.filter((probe) => probe.holds(wanted, sinceNs)).map(({ node }) => node);
  }

  /** Resolves when the roles have holders, or a node has failed. Throws OperationError if none leads. */
  async start(): Promise<void> {
    const [context, probes] = [this.#context, this.#probes];
    // `stop` reports an error.
    for (const probe of probes) probe.start().catch(() => context.stop());
    const hasLeader = (): boolean => this.roles.some((role) => this.holdersOf(role).length > 0);
    const isOver = (): boolean =>
      context.stopping || probes.some(({ node, isBroken }) => isBroken || node.hasFailed);
    await waitUntil(context, hasLeader, startMs, isOver);
    const isDecided = (): boolean =>
      this.#namedRoles.size > 0 || probes.some((probe) => probe.hasAnswered && !probe.holds(unnamedRole));
    if (hasLeader()) await waitUntil(context, isDecided, firstRoleMs, isOver);
    const untilNs = context.now() + startMs * 1e6;
    for (let known = 0; this.#namedRoles.size > known && context.now() < untilNs;) {
      known = this.#namedRoles.size;
      await waitUntil(context, () => this.#namedRoles.size > known, newRolesMs, isOver);
    }

    const broken = probes.find(({ isBroken }) => isBroken);
    if (broken !== undefined) throw probeError("--probe cannot be executed", broken);
    if (hasLeader() || this.#namedRoles.size > 0 || isOver()) return;
    const problem = `no node led within ${startMs / 1000} s`;
    const complaint = probes.map(({ node }) => node.complaint).find((each) => each !== undefined);
    if (complaint === undefined) throw probeError(problem, probes[0]!);
    throw new OperationError(
      "program",
      `${problem}; ${complaint.text}`,
      `${complaint.hint}; ${endingOf(probes[0]!)}`,
    );
  }

  /** Records the nodes whose probe has never answered. */
  recordSilentProbes(): void {
    for (const { node, hasAnswered, ending } of this.#probes)
      if (!hasAnswered) node.recordEvent("unprobed", ending);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#probes.map((probe) => probe.stop()));
  }
}

function endingOf({ node, ending }: Probe): string {
  return `the probe of ${node.name} ${ending}`;
}

function probeError(problem: string, probe: Probe): OperationError {
  return new OperationError(
    "program",
    `${problem}: ${endingOf(probe)}`,
    "let --probe exit with 0 if the node $ZABCHECK_NODE leads, and with 1 otherwise",
  );
}
