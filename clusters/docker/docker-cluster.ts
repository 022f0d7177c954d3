import { randomBytes } from "node:crypto";
import { type Fault, type FaultKind, type Link, serversOf, silences, traitsOf } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import {
  type AuthId,
  type Breakpoint,
  type CrashState,
  type InitialZnode,
  InputError,
  type MessageEvent,
  OperationError,
  type PlannedRestore,
  type ProcessFact,
  type AutomaticRepair,
  describeSubstitution,
  serverName,
} from "../../model/index.ts";
import type {
  AppliedFault,
  Clock,
  ClockReading,
  Cluster,
  ConnectOptions,
  ConnectResult,
  CoverageSupport,
  Endpoint,
  ServerRole,
  ServerStatus,
  Support,
  ServerBuild,
  ServerTiming,
} from "../cluster.ts";
import type { CopiedState, Failpoints } from "../failpoints.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { type InterposedServer, Interposer } from "../interposer/interposer.ts";
import { realClock } from "../real-clock.ts";
import { AddressBook } from "./address-book.ts";
import { addAddresses, publishNames } from "./addressing.ts";
import { askAnother } from "./administrator.ts";
import { inParallel } from "./all.ts";
import { buildOf, withAllSettings } from "./build.ts";
import { type Settings, ensembleSettings, timingOf } from "./configuration.ts";
import type { FilesByPath } from "./container-files.ts";
import { type Jacoco, attachJacoco, startRecorder } from "./coverage/index.ts";
import { makeCredentials } from "./credentials.ts";
import type { Deployment } from "./deployment.ts";
import { DiskWatch } from "./disk-watch.ts";
import { Disks } from "./disks.ts";
import { DockerServer } from "./docker-server.ts";
import { connectEngine, type Engine } from "./engine.ts";
import { ensembleVersion } from "./ensemble-version.ts";
import { Entrance } from "./entrance.ts";
import { type DockerFailpoints, crashStateRules, openFailpoints, sitesOfImage } from "./failpoints/index.ts";
import { FaultControl } from "./fault-control.ts";
import { FaultProbes } from "./fault-probes.ts";
import { hindranceIn } from "./faults/hindrance.ts";
import {
  faultEntries,
  diskFaultHits,
  hasHeld,
  hasReached,
  type DockerEnsemble,
  type ProbeEnvironment,
  type Preparation,
} from "./faults/index.ts";
import { repairAll } from "./faults/repair.ts";
import { type Images, imagesOf, releaseOfImage } from "./images/of-ensemble.ts";
import { type DockerClusterOptions, validate } from "./options.ts";
import { temporaryLabels } from "./owner.ts";
import { planMembers } from "./plans.ts";
import { awaitQuorum, awaitServing, exitedServers, statusesOf, type QuorumView } from "./quorum.ts";
import { removeNetwork } from "./removal.ts";
import { type FittedPatches, fitPatches } from "./patch-rules.ts";
import { restoreSnapshots } from "./restore.ts";
import { makeScratch, removeScratch } from "./scratch.ts";
import { attachTo } from "./shell.ts";
import { startInOrder } from "./start-order.ts";
import { createNetwork } from "./subnet.ts";
import { UndoJournal } from "./undo-journal.ts";
import { sweep } from "./undo-killed-runs.ts";

const startTimeoutDefaultMs = 60_000;

/**
 * Creates an ensemble of real servers in containers, without starting it. First removes the leftovers of runs
 * whose process has died. Throws InputError for invalid options, OperationError "no-docker" or
 * "unknown-image", and the errors of building an image.
 */
export async function createDockerCluster(options: DockerClusterOptions): Promise<DockerCluster> {
  return DockerCluster.create(options);
}

/** "20261230t004742-9f3a1c": it sorts by time, and is valid in the name of a container. */
function newRunId(): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  return `${time.toLowerCase()}-${randomBytes(3).toString("hex")}`;
}

/**
 * An ensemble in containers. It only ties the parts together: a `DockerServer` for each member, the
 * `Entrance` for clients, `FaultProbes` and `FaultControl`, and on demand `Disks`, the `Interposer` and
 * failpoints.
 *
 * `prepare`, `recordMessages`, `recordDisks` and `watchMessages` choose those parts, so they come before
 * `start`. Nothing exists in the Engine until then, and `stop` removes all of it.
 */
export class DockerCluster implements Cluster {
  readonly kind: "docker" | "system";
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  readonly clock: Clock;
  /** The id in the label `zabcheck.run` of all containers, networks and volumes of this run. */
  readonly run: string;
  readonly coverage: CoverageSupport | undefined;
  /** Undefined unless the servers load JaCoCo's agent. */
  readonly #jacocoFiles: FilesByPath | undefined;
  readonly #engine: Engine;
  readonly #options: DockerClusterOptions;
  readonly #images: Images;
  /** The Byteman rules of patches and mutants, without those of faults. */
  readonly #buildRules: string;
  readonly #loadedPatches: FittedPatches | undefined;
  readonly #progress: ProgressListener;
  readonly #scratch: string;
  readonly #journal: UndoJournal;
  /** The ensemble, as faults see it. */
  readonly #faultView: DockerEnsemble;
  readonly #faults: FaultControl;
  readonly #quorumView: QuorumView;
  readonly #entrance: Entrance;
  readonly #repairs: AutomaticRepair[] = [];
  readonly #probes = new FaultProbes(() => this.#createProbeEnvironment());
  /** The release of each image, if known: from the image's name or label, or from a server. */
  readonly #releases = new Map<string, string>();
  #state: "made" | "started" | "stopped" = "made";

  // What the caller chooses before `start`.
  /** The features that the faults given to `prepare` need. */
  readonly #preparations = new Set<Preparation>();
  /** The path that `recordDisks` has got. */
  #diskRecord: string | undefined;
  /** Exists if messages are recorded, watched or held. */
  #interposer: Interposer | undefined;

  // What `start` creates. Each field is set as early as possible, so that `stop` can undo half a start.
  /** Exists if the options ask for failpoints. */
  #failpoints: DockerFailpoints | undefined;
  #network: string | undefined;
  #addresses: AddressBook | undefined;
  /** Exists if "disks" is among the preparations. */
  #disks: Disks | undefined;
  /** The servers, then the spares. */
  #members: readonly DockerServer[] = [];

  static async create(options: DockerClusterOptions): Promise<DockerCluster> {
    validate(options);
    const engine = await connectEngine();
    const progress = options.progress ?? (() => {});
    await sweep(engine);
    const images = await imagesOf(engine, options, progress);
    const { patches = [] } = options;
    const fitted = patches.length === 0 ? undefined : await fitPatches(engine, images, patches, progress);
    for (const { name, reason } of fitted?.unfit ?? [])
      progress(`the patch of ${name} does not fit: ${reason}`);
    const bytemanRules = [fitted?.rules, options.bytemanRules].filter(Boolean).join("\n");
    const tested = options.upgradeFrom === undefined ? images.servers[0] : images.upgrade;
    const completed = await withAllSettings(engine, { ...options, bytemanRules }, tested!);
    const jacoco =
      options.coverage === true ? await attachJacoco(engine, tested!, images, completed) : undefined;
    return new DockerCluster(engine, completed, images, bytemanRules, fitted, jacoco);
  }

  private constructor(
    engine: Engine,
    options: DockerClusterOptions,
    images: Images,
    buildRules: string,
    loadedPatches: FittedPatches | undefined,
    jacoco: Jacoco | undefined,
  ) {
    this.coverage = jacoco?.support;
    this.#jacocoFiles = jacoco?.files;
    this.#buildRules = buildRules;
    this.#loadedPatches = loadedPatches;
    this.#engine = engine;
    this.#options = options;
    this.#images = images;
    this.#entrance = new Entrance(options);
    this.#progress = options.progress ?? (() => {});
    this.kind = options.system === undefined ? "docker" : "system";
    this.run = newRunId();
    const { servers, observers = 0 } = options;
    this.servers = Array.from({ length: servers + observers }, (_, i) => serverName(i + 1));
    this.voters = this.servers.slice(0, servers);
    this.#scratch = makeScratch("run");
    this.#journal = new UndoJournal(this.#scratch);
    this.#faultView = this.#createFaultView();
    this.#faults = new FaultControl(this.#journal, this.#faultView);
    this.#quorumView = this.#createQuorumView();
    this.clock = realClock();
  }

  get version(): string {
    const { system } = this.#options;
    if (system !== undefined) return `${system.name} ${system.version}`;
    // An upgraded server has run several images. Before the start, there is only the planned one.
    const images = this.servers.map((_, i) => this.#members[i]?.images ?? [this.#images.servers[i]!]);
    return ensembleVersion(images.map((each) => each.map((image) => this.#releases.get(image) ?? image)));
  }

  get build(): ServerBuild | undefined {
    if (this.kind === "system") return undefined;
    const build = buildOf(this.#options, this.#settings(), this.#images.ids);
    if (this.#loadedPatches === undefined) return build;
    const { loaded, unfit } = this.#loadedPatches;
    return { ...build, patches: { loaded, unfit } };
  }

  /** Undefined if the servers have only our settings for tests. */
  get timing(): ServerTiming | undefined {
    const { configuration, settings } = this.#options;
    if (configuration === undefined && settings === undefined) return undefined;
    return timingOf(ensembleSettings(configuration, settings).inForce);
  }

  #settings(): Settings {
    const { configuration, settings } = this.#options;
    const holdsMessages = this.#preparations.has("messages");
    return ensembleSettings(configuration, settings, { holdsMessages }).inForce;
  }

  /** The random setup, and what the prepared faults need. */
  get #deployment(): Deployment {
    const randomSetup = this.#options.randomSetup?.deployment ?? {};
    return {
      ...randomSetup,
      hasHostNames: randomSetup.hasHostNames === true || this.#preparations.has("host-names"),
      hasTwoAddresses: randomSetup.hasTwoAddresses === true || this.#preparations.has("two-addresses"),
    };
  }

  get initialZnodes(): readonly InitialZnode[] | undefined {
    return this.#options.randomSetup?.deployment.initialZnodes;
  }

  get spares(): readonly ServerName[] {
    return this.#preparations.has("spare") ? [serverName(this.servers.length + 1)] : [];
  }

  get clocksAhead(): ClockReading | undefined {
    return this.#entrance.clocksAhead;
  }

  get identities(): readonly AuthId[] {
    return this.#entrance.credentials.identities;
  }

  get failpoints(): Failpoints | undefined {
    return this.#failpoints;
  }

  get repairs(): readonly AutomaticRepair[] {
    return this.#repairs;
  }

  async supports(kind: FaultKind): Promise<Support> {
    if (this.kind === "system" && traitsOf(kind).needs !== "nothing")
      return { supported: false, reason: "it is made for ZooKeeper's servers" };
    if (kind === "hold" && String(this.#settings()["sslQuorum"]) === "true")
      return { supported: false, reason: "TLS hides the messages between the servers" };
    const support = await this.#probes.supports(kind);
    if (!support.supported) return support;
    const { needs } = faultEntries[kind];
    if (this.#state !== "made" && needs !== undefined && !this.#preparations.has(needs)) {
      return { supported: false, reason: "the ensemble was not prepared for it before its start" };
    }
    return support;
  }

  async prepare(kinds: readonly FaultKind[]): Promise<void> {
    if (this.#state !== "made")
      throw new OperationError("state", "the cluster was started", "prepare it before");
    await inParallel(kinds, async (kind) => {
      const support = await this.supports(kind);
      if (!support.supported) throw unsupportedFault(kind, support.reason);
      const { needs } = faultEntries[kind];
      if (needs !== undefined) this.#preparations.add(needs);
      if (needs === "messages") this.#ensureInterposer();
    });
  }

  recordMessages(path: string): void {
    this.#ensureInterposer().record(path);
  }

  recordDisks(path: string): void {
    this.#diskRecord = path;
  }

  watchMessages(see: (event: MessageEvent) => void): void {
    this.#ensureInterposer().listen(see);
  }

  watchProcesses(report: (fact: ProcessFact) => void): () => Promise<void> {
    const watches = this.servers.map((server) => {
      const answers = async (): Promise<boolean> => (await this.status(server)) !== undefined;
      return this.#member(server).watchProcess(answers, report);
    });
    return async () => void (await inParallel(watches, (watch) => watch.stop()));
  }

  letPass([from, to]: Link): void {
    this.#interposer?.step(this.#member(from).plan.number, this.#member(to).plan.number);
  }

  diskFaultHits(server: ServerName): Promise<number> {
    return diskFaultHits(this.#member(server));
  }

  hasHeld(server: ServerName, thread: string): Promise<boolean> {
    return hasHeld(this.#member(server), thread);
  }

  hasReached(server: ServerName, breakpoint: Breakpoint): Promise<boolean> {
    return hasReached(this.#member(server), breakpoint);
  }

  #ensureInterposer(): Interposer {
    if (this.#interposer !== undefined) return this.#interposer;
    if (this.#state !== "made")
      throw new OperationError("state", "the cluster was started", "watch its messages before");
    this.#interposer = new Interposer();
    return this.#interposer;
  }

  async start(failureFolder?: string): Promise<void> {
    if (this.#state !== "made") throw new OperationError("state", "a cluster starts once", "make another");
    this.#state = "started";
    const from = performance.now();
    const seconds = (): string => ((performance.now() - from) / 1000).toFixed(1);
    try {
      await this.#openFailpoints();
      await this.#createContainers();
      this.#progress(`${this.#members.length} servers' containers made after ${seconds()} s`);
      await this.#startServers();
      this.#progress(`servers started after ${seconds()} s`);
      await this.#awaitQuorumAndLearnReleases(this.#startTimeoutMs, { isStarting: true });
      // ZooKeeper does not sync its first snapshot (ZOOKEEPER-2310), so an early power cut would lose it. The
      // operating system would write it only after half a minute, so the disks are flushed now.
      for (const server of this.servers) await this.#disks?.flush(server);
      this.#progress(`a quorum serves after ${seconds()} s`);
      const zookeeperReleases = this.#options.system === undefined ? this.#releases.values() : [];
      for (const release of new Set(zookeeperReleases)) {
        const note = describeSubstitution(release);
        if (note !== undefined) this.#progress(note);
      }
    } catch (error) {
      if (failureFolder !== undefined) await this.collect(failureFolder).catch(() => undefined);
      await this.stop().catch(() => undefined);
      throw error;
    }
  }

  async #openFailpoints(): Promise<void> {
    const { failpoints } = this.#options;
    if (failpoints === undefined) return;
    const sites = await sitesOfImage(this.#engine, this.#images.ids[0]!);
    this.#failpoints = await openFailpoints(sites, failpoints, this.servers, this.#faultView);
  }

  async #startServers(): Promise<void> {
    await inParallel(this.#members, async (member) => {
      await member.openSide();
      await addAddresses(member, this.#addresses!);
      if (this.#jacocoFiles !== undefined) await startRecorder(member.side);
      const { clocksAhead } = this.#entrance.requireTunnel();
      if (this.#diskRecord !== undefined)
        member.diskWatch = new DiskWatch(this.#engine, member.plan, this.#diskRecord, clocksAhead);
    });
    await publishNames(this.#members, this.#addresses!);
    // A connection that is made before the interposer exists would bypass it.
    await this.#interposer?.start(this.#interposedServers());
    await startInOrder(this.#members.slice(0, this.servers.length), this.#quorumView, {
      holdsMessages: this.#preparations.has("messages"),
      hasWildcard: this.#deployment.hasWildcard === true,
      timeoutMs: this.#startTimeoutMs,
    });
  }

  get #startTimeoutMs(): number {
    const { system, startTimeoutMs } = this.#options;
    return startTimeoutMs ?? system?.startTimeoutMs ?? startTimeoutDefaultMs;
  }

  /** Creates the network and the disks, and then the containers that use them. No server runs yet. */
  async #createContainers(): Promise<void> {
    const environment = await this.#createProbeEnvironment();
    const labels = environment.labels;
    for (const [i, image] of environment.images.entries()) this.#learnRelease(image, environment.releases[i]);

    const name = `zabcheck-${this.run}`;
    // Set before the network exists, so that `stop` removes it even if a later part of this step fails.
    this.#network = name;
    const names = [...this.servers, ...this.spares];
    const network = await this.#createNetworkAndDisks(name, labels, names);
    this.#addresses = new AddressBook(network.subnet, names, this.#deployment);
    const { entrance } = this.#addresses;
    const copyRules =
      this.#failpoints && this.#loadedPatches?.survivesCrashes ? crashStateRules(this.#failpoints.sites) : "";
    const credentials = await makeCredentials(this.#deployment, environment, network.subnet);
    this.#entrance.credentials = credentials;
    const plannedMembers = await planMembers({
      credentials,
      engine: this.#engine,
      options: this.#options,
      settings: this.#settings(),
      environment,
      run: this.run,
      network: name,
      names,
      voters: this.voters.length,
      spares: this.spares.length,
      addresses: this.#addresses,
      ownRules: (server) => copyRules + (this.#failpoints?.rulesOf(server, entrance) ?? ""),
      disks: this.#disks,
      preparations: this.#preparations,
      messages: this.#interposer !== undefined,
      jacocoFiles: this.#jacocoFiles,
    });
    // Set before the members are created, so that a failure removes partly created ones, too.
    this.#members = plannedMembers.members;
    await inParallel([plannedMembers.create, () => this.#openEntrance(name, entrance)], (step) => step());
  }

  #openEntrance(network: string, address: string): Promise<void> {
    const offeredPorts = this.#failpoints === undefined ? [] : [this.#failpoints.port];
    const plan = { run: this.run, toolsImage: this.#images.tools, network, address, offeredPorts };
    return this.#entrance.open(this.#engine, plan, this.#members);
  }

  async #createNetworkAndDisks(
    name: string,
    labels: Record<string, string>,
    servers: readonly ServerName[],
  ): ReturnType<typeof createNetwork> {
    const { subnet } = this.#options;
    // Waits for both before it throws, so that the cleanup misses nothing.
    const [network, disks] = await Promise.allSettled([
      createNetwork(this.#engine, { name, labels, ...(subnet === undefined ? {} : { subnet }) }),
      this.#preparations.has("disks") ? this.#makeDisks(labels, servers) : undefined,
    ]);
    if (network.status === "rejected") throw network.reason;
    if (disks.status === "rejected") throw disks.reason;
    return network.value;
  }

  #interposedServers(): readonly InterposedServer[] {
    return this.#members.map((member) => ({
      name: member.name,
      number: member.plan.number,
      addresses: this.#addresses!.addressesOf(member.name),
      execute: (command) => attachTo(this.#engine, member.sideContainer, command),
      redirect: () => member.redirectMessages(),
    }));
  }

  async #makeDisks(labels: Record<string, string>, servers: readonly ServerName[]): Promise<void> {
    this.#disks = await Disks.make(this.#engine, this.run, labels, this.#images.tools, servers);
  }

  async #createProbeEnvironment(): Promise<ProbeEnvironment> {
    const { servers: images, upgrade, tools } = this.#images;
    const releases = await Promise.all(images.map((image) => releaseOfImage(this.#engine, image)));
    return {
      engine: this.#engine,
      labels: temporaryLabels(this.run),
      toolsImage: tools,
      images,
      upgradeImage: upgrade,
      voters: this.voters.length,
      deployment: this.#deployment,
      releases,
    };
  }

  async connect(options: ConnectOptions): Promise<ConnectResult> {
    const member = this.#member(options.server);
    if (this.#state !== "started")
      return { connected: false, failure: "refused", reason: "the cluster does not run" };
    return this.#entrance.connect(member.plan.address, this.#releases.get(member.image), options);
  }

  async roles(): Promise<ReadonlyMap<ServerName, ServerRole>> {
    const statuses = await statusesOf(this.#quorumView);
    return new Map([...statuses].map(([server, status]) => [server, status?.role ?? "none"]));
  }

  status(server: ServerName): Promise<ServerStatus | undefined> {
    return this.#entrance.statusOf(server);
  }

  exited(): Promise<readonly ServerName[]> {
    return exitedServers(this.#quorumView);
  }

  async awaitQuorum(timeoutMs: number): Promise<void> {
    try {
      await this.#awaitQuorumAndLearnReleases(timeoutMs, { isStarting: false });
    } catch (error) {
      // If the machine or a leftover of a fault has hindered the servers, that is the better error to report.
      throw (await hindranceIn(this.servers, this.#faultView)) ?? error;
    }
  }

  async #awaitQuorumAndLearnReleases(
    timeoutMs: number,
    { isStarting }: { readonly isStarting: boolean },
  ): Promise<void> {
    for (const [server, status] of await awaitQuorum(this.#quorumView, timeoutMs, isStarting)) {
      this.#learnRelease(this.#member(server).image, status?.release);
    }
  }

  #learnRelease(image: string, release: string | undefined): void {
    if (release !== undefined) this.#releases.set(image, release);
  }

  async hindrance(): Promise<string | undefined> {
    return (await hindranceIn(this.servers, this.#faultView))?.message;
  }

  async apply(fault: Fault): Promise<AppliedFault> {
    const support = await this.supports(fault.kind);
    if (!support.supported) throw unsupportedFault(fault.kind, support.reason);
    return await this.#faults.apply(fault);
  }

  async heal(): Promise<void> {
    await this.#faults.heal();
    if (this.#state === "started") await repairAll(this.servers, this.#faultView);
  }

  async collect(directory: string): Promise<void> {
    const servers = new Set(this.servers);
    const started = this.#members.filter((member) => servers.has(member.name) || member.wasStarted);
    await inParallel(started, (member) => member.collect(`${directory}/${member.name}`));
  }

  async restore(
    plans: readonly PlannedRestore[],
    directory: string,
    copies: readonly CopiedState[],
  ): Promise<readonly CrashState[]> {
    const imageOf = ({ server }: { readonly server: string }): string => this.#member(server).image;
    const states: CrashState[] = [];
    for (const image of new Set([...plans, ...copies.map(({ state }) => state)].map(imageOf))) {
      const build = {
        image,
        toolsImage: this.#images.tools,
        settings: this.#settings(),
        jvmFlags: this.#options.jvmFlags,
        rules: this.#buildRules,
        jacocoFiles: this.#jacocoFiles,
      };
      const ownRestores = plans.filter((plan) => imageOf(plan) === image);
      const ownCopies = copies.filter(({ state }) => imageOf(state) === image);
      states.push(...(await restoreSnapshots(this.#engine, build, ownRestores, directory, ownCopies)));
    }
    return states;
  }

  async stop(): Promise<void> {
    if (this.#state === "stopped") return;
    this.#entrance.disconnectClients();
    this.#faults.stop();
    this.#interposer?.close();
    this.#failpoints?.close();
    // This waits for a fault that is being applied. Containers go first: they use the disks and the network.
    await this.#faults.inTurn(async () => {
      // An overlapping call may have had its turn first. The journal must not be closed twice.
      if (this.#state === "stopped") return;
      await inParallel([this.#entrance, ...this.#members], (part) => part.remove());
      await this.#disks?.remove();
      if (this.#network !== undefined) await removeNetwork(this.#engine, this.#network);
      this.#journal.close();
      removeScratch(this.#scratch);
      this.#state = "stopped";
    });
  }

  #member(server: ServerName): DockerServer {
    const member = this.#members.find(({ name }) => name === server);
    if (member !== undefined) return member;
    const there = [...this.servers, ...this.spares];
    throw new InputError(`there is no server '${server}'`, `there are: ${there.join(", ")}`);
  }

  endpoints(): ReadonlyMap<ServerName, Endpoint> {
    return this.#entrance.endpoints(this.servers);
  }

  #createQuorumView(): QuorumView {
    return {
      // A spare counts only while it runs.
      members: () => this.#members.filter((member, i) => i < this.servers.length || !member.isKilled),
      voters: () => this.voters,
      needsLeader: this.kind === "docker" && this.voters.length > 1,
      status: (member) => this.#entrance.statusOf(member.name),
      silent: () => {
        const silencing = this.#faults.inForce().filter(({ kind }) => silences(kind));
        return new Set(silencing.flatMap(serversOf));
      },
      faulty: () => this.#faults.affectedServers(),
    };
  }

  async #awaitServing(member: DockerServer, timeoutMs: number): Promise<"serves" | "ended" | "silent"> {
    const status = await awaitServing(this.#quorumView, member, timeoutMs, () => this.#state !== "started");
    if (typeof status === "string") return status;
    this.#learnRelease(member.image, status.release);
    return "serves";
  }

  #createFaultView(): DockerEnsemble {
    // The disks and the addresses are made after this view, so it looks them up on each use.
    const disks = (): Disks | undefined => this.#disks;
    const addresses = (): AddressBook => this.#addresses!;
    return {
      get disks() {
        return disks();
      },
      get addresses() {
        return addresses();
      },
      grouping: this.#deployment.grouping,
      voters: this.voters,
      upgradeImage: this.#images.upgrade,
      member: (server) => this.#member(server),
      inForce: () => this.#faults.inForce(),
      unfinished: () => this.#faults.unfinished(),
      setMessageRules: async (rules) => this.#interposer?.setRules(rules),
      inTurn: (work) => this.#faults.inTurn(work),
      roles: () => this.roles(),
      awaitServing: (server, timeoutMs) => this.#awaitServing(this.#member(server), timeoutMs),
      requestAsAdmin: (request, except, timeoutMs) => askAnother(this, request, except, timeoutMs),
      recordRepair: (repair) => this.#repairs.push({ ...repair, timeNs: this.clock.now() }),
    };
  }
}

function unsupportedFault(kind: FaultKind, reason: string): OperationError {
  return new OperationError(
    "fault",
    `the fault ${kind} cannot be injected: ${reason}`,
    "choose other --faults",
  );
}
