import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import type { Verdict } from "../../checkers/index.ts";
import { thisOwner, type Cluster } from "../../clusters/index.ts";
import { type Json, messageOf } from "../../model/index.ts";
import { HistoryRecorder, RunDirectory, type Manifest } from "../../results/index.ts";
import { errandClientsIn, needsMessages } from "../faults/schedule.ts";
import { hostOf } from "../terminal/host.ts";
import { duration, type Progress } from "../terminal/progress.ts";
import { version } from "../terminal/version.ts";
import type { Settle } from "../workloads/workload.ts";
import { Errands } from "./errands.ts";
import { FaultRunner } from "./fault-runner.ts";
import { judge } from "./judge.ts";
import { recover, recoveryMs } from "./recovery.ts";
import type { RunRequest } from "./request.ts";
import { SeenMessages } from "./seen-messages.ts";
import { Session } from "./session.ts";
import { writeSteadily } from "./steady-writes.ts";
import { makeWorker } from "./worker.ts";
import { World } from "./world.ts";

export interface RunResult {
  readonly directory: string;
  readonly history: string;
  readonly manifest: Manifest;
}

/**
 * Runs a workload against an ensemble under faults, and judges its history.
 *
 * When `interruption` is aborted, the run ends early: it heals the ensemble, makes the final reads, and collects,
 * checks and keeps its results. Throws OperationError if the cluster could not start (then nothing is left behind),
 * or if the results could not be written. The cluster is always stopped.
 */
export async function run(
  request: RunRequest,
  progress: Progress,
  interruption: AbortSignal,
): Promise<RunResult> {
  const { cluster } = request;
  const directory = RunDirectory.create(request.results, manifestOf(request));
  try {
    const seen = needsMessages(request.schedule) ? new SeenMessages(cluster) : undefined;
    const world = await begin(request, directory, progress);
    const recovery = await record(request, directory, progress, interruption, world, seen);
    await judge(request, directory, progress, interruption, world, recovery);
  } finally {
    await cluster.stop();
  }
  directory.link();
  progress.done();
  return { directory: directory.path, history: directory.file("history"), manifest: directory.manifest };
}

/** Starts the ensemble. If that fails, nothing is left behind. */
async function begin(request: RunRequest, directory: RunDirectory, progress: Progress): Promise<World> {
  const { cluster } = request;
  const many = `${cluster.servers.length} servers`;
  progress.stage(cluster.kind === "connected" ? `connecting to ${many}` : `starting ${many}`);
  try {
    if (request.messages !== false) cluster.recordMessages?.(directory.file("messages"));
    if (request.diskEvents === true) cluster.recordDisks?.(directory.file("disks"));
    await cluster.start();
    // For a cluster with a given image, the release is only known now.
    directory.update({ cluster: { ...directory.manifest.cluster, version: cluster.version } });
    const recorder = new HistoryRecorder(directory.file("history"), cluster.kind !== "embedded");
    const errandClients = errandClientsIn(request.schedule);
    const world = new World({
      cluster,
      recorder,
      seed: request.seed,
      workers: request.clients,
      rate: request.rate,
      sessionTimeoutMs: request.sessionTimeoutMs,
      // ZooKeeper's own client gives up on a server after two thirds of its session timeout.
      requestTimeoutMs: Math.round((request.sessionTimeoutMs * 2) / 3),
      hasPrograms: request.workload.hasPrograms === true,
      ...(errandClients === 0 ? {} : { errands: new Errands(errandClients) }),
    });
    // Written now, so that the messages of a killed run can also be judged.
    if (existsSync(directory.file("messages"))) {
      directory.update({ messagesZeroMs: world.startedMonotonicMs });
    }
    return world;
  } catch (error) {
    directory.discard();
    throw error;
  }
}

/**
 * Runs the workload and the faults, then heals the ensemble and makes the final reads. Returns whether it recovered.
 * Whatever fails, the history is complete on disk afterwards.
 */
async function record(
  request: RunRequest,
  directory: RunDirectory,
  progress: Progress,
  interruption: AbortSignal,
  world: World,
  seen: SeenMessages | undefined,
): Promise<Verdict> {
  const { cluster, workload } = request;
  const faults = new FaultRunner(
    world,
    request.schedule,
    directory.file("faults"),
    seen,
    world.options.errands,
  );
  const interrupted = (): void => world.stop();
  interruption.addEventListener("abort", interrupted);
  if (interruption.aborted) world.stop();
  try {
    await setUp(request, world);
    progress.stage(`running ${workload.name} for ${duration(request.durationMs)}`);
    let startNs = cluster.clock.now();
    let settles: readonly (Settle | void)[] = [];
    const telling = setInterval(() => {
      const elapsedMs = (cluster.clock.now() - startNs) / 1e6;
      progress.update(
        elapsedMs / request.durationMs,
        `${world.operations} operations, ${faults.applied} faults`,
      );
    }, 250);
    try {
      const workers = Array.from({ length: request.clients }, (_, i) => workload.work(makeWorker(world, i)));
      if (workload.begun !== undefined) {
        await Promise.race([workload.begun(world), firstFailure(workers)]);
        startNs = cluster.clock.now();
      }
      const faulting = faults.run();
      // In virtual time, every workload writes often enough. A user's own ensemble gets only the requested load, and a
      // schedule may ask for silence.
      const isSteady = cluster.kind === "docker" && world.options.errands === undefined;
      const besides = isSteady ? [writeSteadily(world)] : [];
      await Promise.race([
        timeUp(world, startNs + request.durationMs * 1e6),
        firstFailure([...workers, ...besides, faulting]),
      ]);
      world.stop();
      await faulting;
      settles = await Promise.all(workers);
      await Promise.all(besides);
    } finally {
      clearInterval(telling);
    }
    progress.stage("healing, and reading from every server");
    return await recover(request, world, faults, settles);
  } catch (error) {
    world.stop();
    const message = messageOf(error);
    directory.update({ status: "failed", error: message, operations: world.operations });
    throw error;
  } finally {
    interruption.removeEventListener("abort", interrupted);
    await workload.end?.();
    world.recorder.close();
    // A fault may have changed the servers' release.
    const ran = { ...directory.manifest.cluster, version: cluster.version };
    directory.update({ operations: world.operations, cluster: ran });
    await collect(cluster, directory);
  }
}

async function setUp(request: RunRequest, world: World): Promise<void> {
  const session = new Session(world, {
    process: request.clients,
    random: world.random("setup"),
    untilNs: world.cluster.clock.now() + recoveryMs * 1e6,
  });
  await request.workload.setup(session);
  await session.close();
}

const sliceMs = 100;

async function timeUp(world: World, atNs: number): Promise<void> {
  while (!world.stopping) {
    const leftMs = (atNs - world.cluster.clock.now()) / 1e6;
    if (leftMs <= 0) return;
    await world.sleep(Math.min(sliceMs, leftMs));
  }
}

/** Rejects with the first failure among workers and faults. Never resolves if there is none. */
function firstFailure(promises: readonly Promise<unknown>[]): Promise<never> {
  return new Promise((_, reject) => {
    for (const promise of promises) promise.catch(reject);
  });
}

/** Logs are evidence, but a run is useful without them. */
async function collect(cluster: Cluster, directory: RunDirectory): Promise<void> {
  const folder = directory.file("servers");
  try {
    mkdirSync(folder, { recursive: true });
    await cluster.collect(folder);
  } catch (error) {
    writeFileSync(`${folder}-missing.txt`, `${messageOf(error)}\n`);
  }
}

function manifestOf(request: RunRequest): Manifest {
  const { cluster, workload } = request;
  const { durationMs, clients, rate, sessionTimeoutMs } = request;
  return {
    format: "zabcheck-run",
    formatVersion: 1,
    zabcheck: version(),
    scenario: workload.name,
    seed: request.seed,
    cluster: {
      kind: cluster.kind,
      version: cluster.version,
      servers: cluster.servers,
      voters: cluster.voters,
      defect: request.defect,
    },
    parameters: {
      durationMs,
      clients,
      rate,
      sessionTimeoutMs,
      workload: workload.options as Json,
      ...request.parameters,
    },
    schedule: request.schedule as unknown as readonly Json[],
    host: hostOf(),
    startedAt: new Date().toISOString(),
    endedAt: null,
    writer: { ...thisOwner() },
    status: "running",
    error: null,
    operations: 0,
    outcome: null,
    verdicts: [],
  };
}
