import { dirname, join, resolve } from "node:path";
import {
  applicationName,
  applicationProcess,
  roleOfTarget,
  traitsOfClientFault,
  unnamedRole,
} from "../../../model/index.ts";
import {
  type ApplicationEvent,
  type ApplicationPlan,
  succeeded,
  type Verification,
} from "../../../model/history/index.ts";
import type { Json } from "../../../model/json.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { InjectIntoClients } from "../../schedules/client-faults.ts";
import type { Aim } from "../../schedules/node-faults.ts";
import { ApplicationNode } from "./application-node.ts";
import type { ApplicationRelay } from "./application-relay.ts";
import type { ClientNetwork } from "./client-network.ts";
import { runBeside } from "./command.ts";
import { Hosts, type HostsOptions } from "./hosts.ts";
import { inject } from "./inject.ts";
import type { Environment } from "./process-handle.ts";
import { Leaders } from "./leaders.ts";
import type { Load } from "./load.ts";
import { groupsOf, membersOf } from "./node-definition.ts";
import { OutputLog, violationIn } from "./output-log.ts";
import { injectAmongPeers } from "./peer-faults.ts";
import { awaitSessions, startServices } from "./services.ts";
import { Targets } from "./targets.ts";
import { waitUntil } from "./wait.ts";

/** A user's system: its nodes, and what says whether it works (docs/nodes.md). */
export interface ApplicationDefinition extends HostsOptions {
  readonly probe: string | undefined;
  readonly verify: string | undefined;
  /** Without a probe, the owner of this znode counts as the leader. */
  readonly election: string | undefined;
  readonly faultCommand: string | undefined;
  readonly load: Load | undefined;
}

/** After a fault, nodes get the sum of these times to return and elect a leader. `starts` counts their first. */
const returnTime = { ms: 20_000, sessionTimeouts: 2, starts: 3 };
const verifyMsMax = 600_000;
/** Each look at an election costs a session. */
const holderPollMs = { probes: 50, election: 500 };

/**
 * Starts, watches and ends the nodes of an unmodified application. Beside named nodes, the command of `--app`
 * is a *script* of load: it starts when they are ready, gets no probe and no drawn fault, and need not connect.
 */
export class Application {
  readonly #definition: ApplicationDefinition;
  readonly #relay: ApplicationRelay;
  readonly #context: RunContext;
  readonly #folder: string;
  readonly #hosts: Hosts;
  readonly #nodes: ApplicationNode[] = [];
  #leaders: Leaders | undefined;
  /** For probes and the verify command. No fault hits it, and nothing is recorded. */
  #directNetwork: ClientNetwork | undefined;
  #firstStartMs = 0;
  #activeFaults = 0;
  /** The nodes that have stayed away for all their time. Nobody waits for them again. */
  readonly #givenUp = new Set<ApplicationNode>();
  #stopped: Promise<void> | undefined;

  constructor(definition: ApplicationDefinition, relay: ApplicationRelay, context: RunContext) {
    this.#definition = definition;
    this.#relay = relay;
    this.#context = context;
    this.#folder = resolve(dirname(context.recorder.path));
    this.#hosts = new Hosts(definition, this.#folder);
  }

  get #targets(): Targets {
    return new Targets(this.#nodes, this.#context, this.#leaders, this.#definition);
  }

  get #members(): readonly ApplicationNode[] {
    return this.#targets.members;
  }

  get #script(): ApplicationNode | undefined {
    return this.#nodes.find((node) => !membersOf(this.#nodes).includes(node));
  }

  /** What the faults should hit. Known after the start. */
  get aims(): readonly Aim[] {
    return this.#targets.aims;
  }

  /** True if all named nodes have failed. Nothing is left to test then. */
  get isDead(): boolean {
    return this.#members.every(({ name, hasFailed }) => hasFailed && name !== applicationName);
  }

  /** Throws OperationError if the load cannot be executed, or breaks its contract. */
  requireLoad(): void {
    this.#script?.requireExecutable();
    this.#definition.load?.requireHealth();
  }

  /** Resolves when faults may begin. Throws OperationError if a node does not start, or none leads. */
  async start(): Promise<void> {
    const context = this.#context;
    const { nodes, probe, verify, load } = this.#definition;
    const names = nodes.map(({ name }) => name);
    const plan: ApplicationPlan = { names, hasProbe: probe !== undefined, hasVerify: verify !== undefined };
    this.#record("planned", plan);
    await this.#createNodes();

    const startNs = context.now();
    const probed = await this.#startMembers();
    if (probe !== undefined) this.#leaders = new Leaders(probed, probe, this.#direct, context);
    await this.#leaders?.start();
    this.#firstStartMs = (context.now() - startNs) / 1e6;
    this.#record("ready", { groups: groupsOf(this.#members.map(({ definition }) => definition)) });
    await this.#script?.start();
    await load?.begin();
  }

  async #createNodes(): Promise<void> {
    for (const [number, definition] of this.#definition.nodes.entries()) {
      const network = await this.#relay.open(number, (event) => this.#nodes[number]?.observe(event));
      this.#nodes.push(new ApplicationNode(definition, network, this.#context, this.#folder));
    }
    this.#directNetwork = await this.#relay.openUnrecorded();
    const hosts = await this.#hosts.create(
      this.#nodes.map(({ network }) => network),
      this.#directNetwork,
    );
    for (const [number, node] of this.#nodes.entries()) node.host = hosts[number]!;
  }

  /** Returns those that use ZooKeeper. */
  async #startMembers(): Promise<readonly ApplicationNode[]> {
    const [context, members] = [this.#context, this.#members];
    const startLoad = async (): Promise<void> =>
      this.#definition.load?.start(
        context,
        this.#hosts,
        this.#members.map(({ name }) => name),
      );
    if (members[0]!.definition.service !== undefined) {
      await startServices(members, context);
      await startLoad();
      await awaitSessions(members, context);
      return this.#members.filter(({ hasResponses }) => hasResponses);
    }
    for (const node of members) await node.start();
    await startLoad();
    await Promise.all(members.map((node) => node.begun(() => this.#relay.hasStoppedRecording)));
    return members;
  }

  get #direct(): Environment {
    return { ZABCHECK_SERVERS: this.#directNetwork!.addresses };
  }

  readonly inject: InjectIntoClients = async (fault, begun) => {
    const targets = await this.#targets.resolve(fault.plan);
    const [first] = targets;
    if (first === undefined) return;
    const hit = targets.length === 1 ? { node: first.name } : {};
    const names = this.#members.map(({ name }) => name);
    const peers = { hosts: this.#hosts, names, faultCommand: this.#definition.faultCommand };
    this.#activeFaults++;
    try {
      if (traitsOfClientFault(fault.family).peers !== undefined)
        await injectAmongPeers(first, peers, fault, begun);
      else await Promise.all(targets.map((node) => inject(node, fault, () => begun(hit))));
    } finally {
      this.#activeFaults--;
    }
  };

  /** Waits until the system is over its last fault, so that the next one meets it whole. */
  async awaitHealth(target: unknown): Promise<void> {
    const context = this.#context;
    const sinceNs = context.now();
    const returnMs = this.#returnMs;
    const leftMs = (): number => returnMs - (context.now() - sinceNs) / 1e6;
    const isCalm = (): boolean => this.#activeFaults + context.tally.activeFaults.size === 0;
    const isAwaited = (node: ApplicationNode): boolean =>
      node.isRunning && !node.hasActiveFault && !this.#givenUp.has(node) && this.#isAway(node, sinceNs);
    const isServing = (): boolean =>
      !isCalm() || this.#definition.load?.writersSince(context.tally.lastFaultNs).length !== 0;
    await waitUntil(context, () => !this.#members.some(isAwaited) && isServing(), returnMs);
    // The next kill would bring such a node back, and hide that it was stuck.
    if (!context.stopping && isCalm() && context.tally.lastFaultNs <= sinceNs)
      for (const node of this.#members.filter(isAwaited)) {
        this.#recordReturn(node, sinceNs);
        this.#givenUp.add(node);
      }

    const role = roleOfTarget(target);
    while (role !== undefined && leftMs() > 0 && !context.stopping) {
      if ((await this.#targets.holdersOf(role)).length === 1) return;
      await context.sleep(holderPollMs[this.#leaders === undefined ? "election" : "probes"]);
    }
  }

  get #returnMs(): number {
    const { ms, sessionTimeouts, starts } = returnTime;
    return ms + sessionTimeouts * this.#targets.sessionMs + starts * this.#firstStartMs;
  }

  get #quietMs(): number {
    return Math.round((this.#context.now() - this.#context.tally.lastFaultNs) / 1e6);
  }

  #isMissing(node: ApplicationNode, sinceNs: number): boolean {
    // A script of `--app` may connect and leave as it likes, until a fault hits it.
    const lostSinceNs = node.name === applicationName ? this.#context.tally.firstFaultNs : 0;
    return node.hasLostConnection(lostSinceNs) && !node.isBack(sinceNs) && !node.hasFailed;
  }

  #isAway(node: ApplicationNode, sinceNs: number): boolean {
    return this.#isMissing(node, sinceNs) || node.lacksSession(sinceNs);
  }

  /** Records whether a node has connected again, after it has had its time. */
  #recordReturn(node: ApplicationNode, sinceNs: number): void {
    const waitedMs = this.#quietMs;
    const wasHit = node.hasLostConnection(this.#context.tally.firstFaultNs) && !node.hasFailed;
    const { connected, wanted } = node.sessionCount;
    if (this.#isMissing(node, sinceNs)) node.recordEvent("missing", waitedMs);
    else if (node.lacksSession(sinceNs)) node.recordEvent("lacks-session", { waitedMs, connected, wanted });
    else if (wasHit) node.recordEvent("returned", waitedMs);
  }

  /** After all faults: waits for the nodes and their leaders, makes the final reads, and runs the verify command. */
  async settle(): Promise<void> {
    const [context, leaders] = [this.#context, this.#leaders];
    const sinceNs = context.now();
    const isOver = (): boolean => context.isInterrupted || this.isDead;
    // Clients notice an ended session in this time, and show what the servers have kept.
    await context.sleep(context.options.sessionTimeoutMs);
    // A probe that hangs must not keep an old answer alive.
    const vacantRoles = (): readonly string[] =>
      leaders?.roles.filter((role) => leaders.holdersOf(role, sinceNs).length === 0) ?? [];
    const awaited = this.#members.filter((node) => !this.#givenUp.has(node));
    const isWhole = (): boolean =>
      !awaited.some((node) => this.#isAway(node, sinceNs)) && vacantRoles().length === 0;
    // The run's own time for settling does not know the nodes' timeouts.
    await waitUntil(context, isWhole, Math.max(returnTime.ms, this.#returnMs - this.#quietMs), isOver);
    leaders?.recordSilentProbes();
    if (isOver()) return;

    for (const node of awaited) this.#recordReturn(node, sinceNs);
    const waitedMs = this.#quietMs;
    if (leaders !== undefined && vacantRoles().length === 0) this.#record("led", waitedMs);
    for (const role of vacantRoles())
      this.#record("leaderless", role === unnamedRole ? waitedMs : { waitedMs, role });
    await this.#definition.load?.finish(this.#returnMs);
    if (this.#definition.verify !== undefined) await this.#verify(this.#definition.verify);
    // Its folder is $ZABCHECK_FOLDER, and a user's own history may well have that name.
    context.recorder.requireUntouched();
  }

  async #verify(command: string): Promise<void> {
    // The command must find data that no longer changes.
    await this.#stopLoad();
    const log = new OutputLog(join(this.#folder, "verify.log"), () => this.#context.now());
    let violation: string | undefined;
    const onLines = (lines: string): void => {
      log.append(lines);
      violation ??= violationIn(lines);
    };
    const signal = this.#context.interruption;
    const request = { command, environment: this.#direct, limitMs: verifyMsMax, onLines, signal };
    const host = this.#members.find(({ hasResponses }) => hasResponses) ?? this.#nodes[0]!;
    const how = (await runBeside(host.host, request)) ?? null;
    if (how === null && this.#context.isInterrupted) return;
    const verification: Verification = {
      how,
      lastLines: how === succeeded || !violation ? log.lastLines : [violation],
    };
    this.#record("verified", verification);
  }

  async #stopLoad(): Promise<void> {
    await Promise.all([this.#script?.stop(), this.#definition.load?.stop()]);
  }

  /** Ends all that it has started. Idempotent. */
  stop(): Promise<void> {
    return (this.#stopped ??= this.#stopAll());
  }

  async #stopAll(): Promise<void> {
    try {
      await this.#leaders?.stop();
    } finally {
      // The load would otherwise fail for lack of its system.
      await this.#stopLoad();
      await Promise.all(membersOf(this.#nodes).map((node) => node.stop()));
      await this.#hosts.remove().finally(() => this.#directNetwork?.close());
    }
  }

  #record(f: ApplicationEvent, value: Json): void {
    this.#context.record({ process: applicationProcess, type: "info", f, value });
  }
}
