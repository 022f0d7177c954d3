import { dirname, join, resolve } from "node:path";
import { type ProgramNetwork, createProgramNetwork } from "../../../clusters/index.ts";
import { applicationName, applicationProcess } from "../../../model/index.ts";
import type { ApplicationEvent, ApplicationPlan, Verification } from "../../../model/history/index.ts";
import type { Json } from "../../../model/json.ts";
import type { RunContext } from "../../clients/run-context.ts";
import { leaderTarget } from "../../schedules/client-faults.ts";
import { ApplicationNode, type NodeDefinition, startMs } from "./application-node.ts";
import type { ApplicationRelay } from "./application-relay.ts";
import type { ClientNetwork } from "./client-network.ts";
import { runBeside } from "./command.ts";
import { electionOwner } from "./election-owner.ts";
import { type Environment, type NodeHost, createHost } from "./launch.ts";
import { OutputLog } from "./output-log.ts";
import { Probe } from "./probe.ts";
import { createScratchFolder } from "./scratch-folder.ts";

/** A user's system: its nodes, and what says whether it works (docs/guides/system.md). */
export interface ApplicationDefinition {
  /** That of `--app` comes last. */
  readonly nodes: readonly NodeDefinition[];
  readonly probe: string | undefined;
  readonly verify: string | undefined;
  /** Without a probe, the owner of this znode counts as the leader. */
  readonly election: string | undefined;
}

/** After a fault, nodes get the sum of these times to return and elect a leader. `starts` counts their first. */
const returnTime = { ms: 20_000, sessionTimeouts: 2, starts: 3 };
const verifyMsMax = 600_000;
const pollMs = 50;
/** Each look at an election costs a session. */
const electionPollMs = 500;

/**
 * Starts, watches and ends the nodes of an unmodified application. Beside named nodes, the command of `--app`
 * is their *load*: it starts when they are ready, gets no probe and no drawn fault, and need not connect.
 */
export class Application {
  readonly #definition: ApplicationDefinition;
  readonly #relay: ApplicationRelay;
  readonly #context: RunContext;
  readonly #folder: string;
  readonly #data = createScratchFolder("zabcheck-nodes-");
  readonly #nodes: ApplicationNode[] = [];
  readonly #hosts: NodeHost[] = [];
  readonly #probes: Probe[] = [];
  /** For probes and the verify command. No fault hits it, and nothing is recorded. */
  #directNetwork: ClientNetwork | undefined;
  #containerNetwork: ProgramNetwork | undefined;
  #firstStartMs = 0;
  #stopped: Promise<void> | undefined;

  constructor(definition: ApplicationDefinition, relay: ApplicationRelay, context: RunContext) {
    this.#definition = definition;
    this.#relay = relay;
    this.#context = context;
    this.#folder = resolve(dirname(context.recorder.path));
  }

  /** The nodes without their load. */
  get #members(): readonly ApplicationNode[] {
    return this.#nodes.filter(({ name }) => name !== applicationName || this.#nodes.length === 1);
  }

  get #load(): ApplicationNode | undefined {
    return this.#nodes.find((node) => !this.#members.includes(node));
  }

  /** True if all named nodes have failed. Nothing is left to test then. */
  get isDead(): boolean {
    return this.#members.every(({ name, hasFailed }) => hasFailed && name !== applicationName);
  }

  /** Throws OperationError if the load cannot be executed. */
  requireLoad(): void {
    this.#load?.requireExecutable();
  }

  /** The longest session timeout that the servers have granted to a node. */
  get sessionMs(): number {
    const granted = this.#members.flatMap(({ network }) => network.sessions.map((each) => each.timeoutMs));
    return granted.length === 0 ? this.#context.options.sessionTimeoutMs : Math.max(...granted);
  }

  /** Resolves when faults may begin. Throws OperationError if a node does not start, or none leads. */
  async start(): Promise<void> {
    const context = this.#context;
    const { nodes, probe, verify } = this.#definition;
    const names = nodes.map(({ name }) => name);
    const plan: ApplicationPlan = { names, hasProbe: probe !== undefined, hasVerify: verify !== undefined };
    this.#record("planned", plan);
    await this.#openNetworks();

    const startNs = context.now();
    for (const node of this.#members) await this.#launch(node);
    await Promise.all(this.#members.map((node) => node.begun(() => this.#relay.hasStoppedRecording)));
    if (probe !== undefined) await this.#startProbes(probe);
    this.#firstStartMs = (context.now() - startNs) / 1e6;
    if (this.#load !== undefined) await this.#launch(this.#load);
  }

  async #openNetworks(): Promise<void> {
    const context = this.#context;
    const { nodes } = this.#definition;
    for (const [number, definition] of nodes.entries()) {
      const network = await this.#relay.open(number, (event) => this.#nodes[number]?.observe(event));
      this.#nodes.push(new ApplicationNode(definition, network, context, this.#folder));
    }
    this.#directNetwork = await this.#relay.openUnrecorded();
    if (nodes.filter(({ image }) => image !== undefined).length > 1)
      this.#containerNetwork = await createProgramNetwork();
  }

  async #launch(node: ApplicationNode): Promise<void> {
    const number = this.#nodes.indexOf(node);
    const { name, command, image } = this.#definition.nodes[number]!;
    const host = await createHost({
      // Otherwise SIGTERM would end the shell at once, and the exit code of its command would be lost.
      command: command && `trap exit TERM\n${command}`,
      image,
      environment: {
        ZABCHECK_SERVERS: node.network.addresses,
        ZABCHECK_NODE: name,
        ZABCHECK_NUMBER: String(number + 1),
        ZABCHECK_NODES: this.#members.map((each) => each.name).join(","),
        ZABCHECK_DATA: image === undefined ? this.#data.path : "/tmp",
        ZABCHECK_FOLDER: this.#folder,
      },
      ports: [...node.network.ports, ...this.#directNetwork!.ports],
      network: this.#containerNetwork && { id: this.#containerNetwork.id, alias: name },
    });
    this.#hosts.push(host);
    await node.start(host);
  }

  get #direct(): Environment {
    return { ZABCHECK_SERVERS: this.#directNetwork!.addresses };
  }

  async #startProbes(command: string): Promise<void> {
    const probes = this.#probes;
    probes.push(...this.#members.map((node) => new Probe(node, command, this.#direct)));
    // `stop` reports an error.
    for (const probe of probes) probe.start().catch(() => this.#context.stop());
    const hasLeader = (): boolean => probes.some(({ leads }) => leads);
    const hasFailed = (): boolean => this.#members.some((node) => node.hasFailed);
    await this.#waitUntil(
      () => hasLeader() || hasFailed() || probes.some(({ isBroken }) => isBroken),
      startMs,
    );
    const broken = probes.find(({ isBroken }) => isBroken);
    if (broken !== undefined) throw broken.error("--probe cannot be executed");
    if (!hasLeader() && !hasFailed() && !this.#context.stopping)
      throw probes[0]!.error(`no node led within ${startMs / 1000} s`);
  }

  /** The nodes that a fault's target means now. Without a target, all. */
  async targetsOf(target: unknown): Promise<readonly ApplicationNode[]> {
    if (target === undefined) return this.#members;
    if (target !== leaderTarget) return this.#nodes.filter(({ name }) => name === target);
    if (this.#probes.length > 0) return this.#leaders.slice(0, 1);
    const owner = await electionOwner(this.#context.cluster, this.#definition.election!);
    return this.#nodes.filter(({ sessions }) => sessions.has(owner ?? ""));
  }

  get #leaders(): readonly ApplicationNode[] {
    return this.#probes.filter(({ leads }) => leads).map(({ node }) => node);
  }

  /** Waits until the system is over its last fault, so that the next one meets it whole. */
  async awaitHealth(target: unknown): Promise<void> {
    const untilNs = this.#context.now() + this.#returnMs * 1e6;
    const leftMs = (): number => (untilNs - this.#context.now()) / 1e6;
    const sinceNs = this.#context.now();
    const isAway = (node: ApplicationNode): boolean =>
      node.isRunning && !node.hasActiveFault && this.#isAway(node, sinceNs);
    const needsLeader = target === leaderTarget;
    const hasOneLeader = (): boolean =>
      !needsLeader || this.#probes.length === 0 || this.#leaders.length === 1;
    await this.#waitUntil(() => !this.#members.some(isAway) && hasOneLeader(), leftMs());
    while (needsLeader && leftMs() > 0 && !this.#context.stopping) {
      if ((await this.targetsOf(target)).length > 0) return;
      await this.#context.sleep(electionPollMs);
    }
  }

  get #returnMs(): number {
    const { ms, sessionTimeouts, starts } = returnTime;
    return ms + sessionTimeouts * this.sessionMs + starts * this.#firstStartMs;
  }

  #isMissing(node: ApplicationNode, sinceNs: number): boolean {
    // A script of `--app` may connect and leave as it likes, until a fault hits it.
    const lostSinceNs = node.name === applicationName ? this.#context.tally.firstFaultNs : 0;
    return node.hasLostConnection(lostSinceNs) && !node.isBack(sinceNs) && !node.hasFailed;
  }

  #isAway(node: ApplicationNode, sinceNs: number): boolean {
    return this.#isMissing(node, sinceNs) || node.lacksSession(sinceNs);
  }

  /** After all faults: waits for the nodes and a leader, and then runs the verify command. */
  async settle(): Promise<void> {
    const context = this.#context;
    const sinceNs = context.now();
    const isOver = (): boolean => context.isInterrupted || this.isDead;
    // Clients notice an ended session in this time, and show what the servers have kept.
    await context.sleep(context.options.sessionTimeoutMs);
    // A probe that hangs must not keep an old answer alive.
    const hasLeader = (): boolean => this.#probes.some((probe) => probe.leadsSince(sinceNs));
    const isWhole = (): boolean =>
      !this.#members.some((node) => this.#isAway(node, sinceNs)) &&
      (this.#probes.length === 0 || hasLeader());
    // The run's own time for settling does not know the nodes' timeouts.
    const quietMs = (): number => Math.round((context.now() - context.tally.lastFaultNs) / 1e6);
    await this.#waitUntil(isWhole, Math.max(returnTime.ms, this.#returnMs - quietMs()), isOver);
    for (const { node, hasAnswered, ending } of this.#probes)
      if (!hasAnswered) node.recordEvent("unprobed", ending);
    if (isOver()) return;

    const waitedMs = quietMs();
    for (const node of this.#members) {
      const wasHit = node.hasLostConnection(context.tally.firstFaultNs) && !node.hasFailed;
      const { connected, wanted } = node.sessionCount;
      if (this.#isMissing(node, sinceNs)) node.recordEvent("missing", waitedMs);
      else if (node.lacksSession(sinceNs)) node.recordEvent("lacks-session", { waitedMs, connected, wanted });
      else if (wasHit) node.recordEvent("returned", waitedMs);
    }
    if (this.#probes.length > 0) this.#record(hasLeader() ? "led" : "leaderless", waitedMs);
    if (this.#definition.verify !== undefined) await this.#verify(this.#definition.verify);
  }

  async #verify(command: string): Promise<void> {
    // The command must find data that no longer changes.
    await this.#load?.stop();
    const log = new OutputLog(join(this.#folder, "verify.log"), () => this.#context.now());
    const onLines = (lines: string): void => log.append(lines);
    const signal = this.#context.interruption;
    const request = { command, environment: this.#direct, limitMs: verifyMsMax, onLines, signal };
    const how = (await runBeside(this.#nodes[0]!.host, request)) ?? null;
    if (how === null && this.#context.isInterrupted) return;
    const verification: Verification = { how, lastLines: log.lastLines };
    this.#record("verified", verification);
  }

  /** Ends all that it has started. Idempotent. */
  stop(): Promise<void> {
    return (this.#stopped ??= this.#stopAll());
  }

  async #stopAll(): Promise<void> {
    try {
      await Promise.all(this.#probes.map((probe) => probe.stop()));
    } finally {
      // The load would otherwise fail for lack of its system.
      await this.#load?.stop();
      await Promise.all(this.#members.map((node) => node.stop()));
      await Promise.all(this.#hosts.map((host) => host.remove()));
      await this.#containerNetwork?.remove();
      await this.#directNetwork?.close();
      this.#data.remove();
    }
  }

  async #waitUntil(
    isMet: () => boolean,
    forMs: number,
    isOver = (): boolean => this.#context.stopping,
  ): Promise<void> {
    const untilNs = this.#context.now() + forMs * 1e6;
    while (!isMet() && !isOver() && this.#context.now() < untilNs) await this.#context.sleep(pollMs);
  }

  #record(f: ApplicationEvent, value: Json): void {
    this.#context.record({ process: applicationProcess, type: "info", f, value });
  }
}
