import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { readHistory, storedVerdict } from "../../checkers/index.ts";
import { obstacleAt } from "../../checkers/support/outputs.ts";
import { checkedToEnd } from "../../checkers/verdicts/verdict.ts";
import { filesBelow, type Cluster } from "../../clusters/index.ts";
import { encodeHeader, messageOf, redact, redactData, plural } from "../../model/index.ts";
import {
  HistoryRecorder,
  RunDirectory,
  type RunManifest,
  clientsOf,
  renderRun,
  type LogPictures,
  type ModelPicture,
  writeAtomically,
} from "../../results/index.ts";
import { runLoneClient } from "../clients/lone-client.ts";
import { saveWatchLists } from "../clients/monitor.ts";
import { RunContext } from "../clients/run-context.ts";
import { ScriptedOperations } from "../clients/scripted-operations.ts";
import { Session } from "../clients/session.ts";
import { countedIn } from "../clients/tally.ts";
import { effectOfRun } from "./dimensions/choose.ts";
import type { InjectionCounts } from "../schedules/failpoints/counts.ts";
import { repairsOf } from "../schedules/fault-injector.ts";
import { needsMessages, formatSchedule, scriptedClientsIn } from "../schedules/schedule.ts";
import { SeenMessages } from "../schedules/seen-messages.ts";
import { formatStep } from "../schedules/step-text.ts";
import { type CheckingOptions, analyzeRun, saveAnalysis } from "./analysis/analyze-run.ts";
import { pictureOfLogs, withRealNames } from "./analysis/log-picture.ts";
import { writeReadableLogs } from "./analysis/readable-log.ts";
import { tryCleanup } from "../io/terminal/cleanup.ts";
import { shellQuote, isModule } from "../../model/command-words.ts";
import { variantFileWords } from "../io/terminal/consent.ts";
import type { Progress } from "../io/terminal/progress.ts";
import { builtInNames } from "../workloads/index.ts";
import { blameFailedStart } from "./failed-start.ts";
import { newManifest } from "./new-manifest.ts";
import { signRun } from "./signature.ts";
import { formatRunSpec } from "./parse-spec.ts";
import type { PreparedRun } from "./prepare.ts";
import { recover, recoveryMs } from "./recovery.ts";
import { restoreCollected } from "./restore.ts";
import { needsSteadyWrites, runWorkload } from "./run-workload.ts";
import { wordsOfRun } from "./spec-flags.ts";
import { type RunSpec, hasFailpoints, runsUntilStopped, workersOf } from "./spec.ts";
import type { RunEnvironment, RunResult } from "./run-kind.ts";

/**
 * Runs a workload against an ensemble under faults, and checks it. Throws OperationError if the results could
 * not be written, or if the cluster could not start and the user's build is not to blame (then nothing is
 * left behind). The cluster is always stopped. If that fails, the manifest has a warning beside the verdicts.
 */
export async function performRun(request: PreparedRun, environment: RunEnvironment): Promise<RunResult> {
  const { progress, model, report = true } = environment;
  try {
    const { directory, injectionCounts } = await recordRun(request, environment);
    await checkRun(request, directory, progress, model);
    if (directory.manifest.verdicts.some(({ name }) => name === checkedToEnd)) injectionCounts?.takeBack();

    if (report) {
      progress.phase("writing the report");
      // A user's process may have written a file of that name, which must not cost the run its verdict.
      const obstacle = obstacleAt(directory.file("report"), "report");
      if (obstacle === undefined) await renderRun(directory.path);
      else warningsTo(directory)(`no report was written: report.html ${obstacle}`);
    }
    return { directory: directory.path, history: directory.file("history"), manifest: directory.manifest };
  } finally {
    progress.done();
  }
}

/**
 * Does all that needs the cluster, and then stops it. No connection may stay open during the check, which
 * blocks the event loop for longer than servers wait.
 */
async function recordRun(
  request: PreparedRun,
  { results, progress, signal, origin, search }: RunEnvironment,
): Promise<{ readonly directory: RunDirectory; readonly injectionCounts: InjectionCounts | undefined }> {
  const { cluster, trace } = request;
  try {
    const manifest: RunManifest = {
      ...initialManifest(request),
      ...(trace && { origin: { kind: "trace", of: trace.variant ?? trace.model } }),
      ...(origin === undefined ? {} : { origin }),
      ...(search === undefined ? {} : { search }),
    };
    const directory = RunDirectory.create(results, manifest, signRun);
    directory.update({ command: repeatingCommand(request.spec, directory) });
    if (trace !== undefined) writeAtomically(directory.file("trace"), JSON.stringify(trace));

    const seenMessages = needsMessages(request.schedule) ? new SeenMessages(cluster) : undefined;
    const context = await startCluster(request, directory, progress).catch((error: unknown) =>
      recordFailedStart(request, directory, error, { progress, signal }),
    );
    if (context === undefined) return { directory, injectionCounts: undefined };
    const injectionCounts = await recordHistory(request, directory, progress, signal, context, seenMessages);
    if (!signal.aborted) await restoreCollected(cluster, directory, progress);
    await tryCleanup(() => cluster.stop(), warningsTo(directory));
    return { directory, injectionCounts };
  } catch (error) {
    await tryCleanup(() => cluster.stop(), progress.note);
    throw error;
  }
}

/** Returns a function that adds a warning to the run's manifest. */
export function warningsTo(directory: RunDirectory): (warning: string) => void {
  return (warning) => directory.update({ warnings: [...(directory.manifest.warnings ?? []), warning] });
}

/** Checks the recorded run, and stores its verdicts and the pictures of its transaction logs. */
async function checkRun(
  { cluster, workload }: PreparedRun,
  directory: RunDirectory,
  progress: Progress,
  model: ModelPicture | undefined,
): Promise<void> {
  const { events } = await readHistory(directory.file("history"), "zabcheck");
  const onDisks: CheckingOptions["onDisks"] = (disks, verdicts) => {
    // Embedded servers write a readable log themselves.
    if (cluster.has("disks")) writeReadableLogs(directory.file("servers"), disks);
    const servers = pictureOfLogs(disks, events, verdicts);
    const logs: LogPictures =
      model === undefined ? { servers } : { servers, model: withRealNames(model, cluster.servers, events) };
    writeAtomically(directory.file("logs"), JSON.stringify(redactData(logs)));
  };
  const analysis = await analyzeRun(directory.path, { events, workload, progress, onDisks });
  saveAnalysis(directory, analysis);
  for (const warning of analysis.warnings) warningsTo(directory)(warning);
}

/** A longer command has a schedule or patterns in it, and nobody would read it. */
const commandCharactersMax = 400;

/** Null for a workload that a program has passed as an object, because no command can name it. */
function repeatingCommand(spec: RunSpec, { path, manifest: { origin } }: RunDirectory): string | null {
  const patches = spec.patches === undefined ? "" : ` --patches ${spec.patches}`;
  const replay =
    ["zabcheck", "replay", path, ...variantFileWords(spec.variant)].map(shellQuote).join(" ") + patches;
  // What a search for failpoints injects depends on earlier runs and on timing, so its seed does not repeat
  // it.
  if (origin?.kind === "trace" || hasFailpoints(spec)) return replay;
  const hasNamedWorkload =
    builtInNames.includes(spec.workload) || isModule(spec.workload) || spec.workload === "app";
  if (!hasNamedWorkload) return null;
  if (origin?.kind === "replay" || origin?.kind === "shrink") return replay;
  const command = ["zabcheck", ...wordsOfRun(spec).map(redact)].map(shellQuote).join(" ");
  return command.length > commandCharactersMax ? replay : command;
}

async function startCluster(
  request: PreparedRun,
  directory: RunDirectory,
  progress: Progress,
): Promise<RunContext> {
  const { cluster, spec } = request;
  const serverCount = plural(cluster.servers.length, "server");
  progress.phase(cluster.has("folder") ? `connecting to ${serverCount}` : `starting ${serverCount}`);
  if (request.recordsMessages && cluster.has("messages")) cluster.recordMessages(directory.file("messages"));
  if (spec.diskEvents && cluster.has("disks")) cluster.recordDisks(directory.file("disks"));
  // The jars stay with the run, because its coverage means nothing without them, and builds are replaced.
  if (cluster.coverage?.supported) cpSync(cluster.coverage.jars, directory.file("jars"), { recursive: true });
  await cluster.start(directory.file("servers"));
  // For a cluster with a given image, the release is only known now.
  directory.update({ cluster: { ...directory.manifest.cluster, version: cluster.version } });

  // Writing each event at once lets the history survive a kill of zabcheck. An embedded run saves that
  // cost, unless it records an application.
  const clients = clientsOf(spec);
  const writesAtOnce = !cluster.has("simulation") || clients.has("relay");
  // On the user's ensemble, the application shares its znodes with clients that nobody records.
  const as = clients.has("relay") && !clients.has("contract") ? "app" : spec.workload;
  const header = clients.has("ownRequests") ? { type: { as } } : { partial: { hasOneClock: true } };
  const recorder = new HistoryRecorder(directory.file("history"), writesAtOnce, header);
  const scriptedClients = scriptedClientsIn(request.schedule);
  const context = new RunContext({
    cluster,
    recorder,
    seed: spec.seed,
    workers: workersOf(spec),
    rate: spec.rate,
    sessionTimeoutMs: spec.sessionTimeout,
    // ZooKeeper's own client gives up on a server after two thirds of its session timeout.
    requestTimeoutMs: Math.round((spec.sessionTimeout * 2) / 3),
    counted: countedIn(spec),
    ...(scriptedClients === 0 ? {} : { scripted: new ScriptedOperations(scriptedClients) }),
  });
  // These place the history's time 0 on the clocks of the servers' logs and messages. They are written now,
  // so that a killed run can also be checked.
  directory.update({
    logsZeroMs: cluster.has("simulation") ? context.startNs / 1e6 : Math.floor(context.startedAt.wallMs),
    ...(existsSync(directory.file("messages")) ? { messagesZeroMs: context.startedAt.monotonicMs } : {}),
  });
  return context;
}

/** Stores a start that has failed because of the build. Otherwise it leaves nothing behind, and throws. */
async function recordFailedStart(
  request: PreparedRun,
  directory: RunDirectory,
  error: unknown,
  { progress, signal }: Pick<RunEnvironment, "progress" | "signal">,
): Promise<undefined> {
  const verdict = await blameFailedStart(request, error, progress, signal);
  if (verdict === undefined) {
    directory.discard();
    throw error;
  }
  redactLogs(directory.file("servers"));
  writeAtomically(directory.file("history"), encodeHeader(undefined, { as: request.spec.workload }));
  directory.update({ recovery: verdict, stoppedNs: 0, status: "checking" });
}

/**
 * Runs the workload and the faults, then heals the ensemble and makes the final reads. Stores whether it
 * recovered. Whatever fails, the history is complete on disk afterwards.
 */
async function recordHistory(
  request: PreparedRun,
  directory: RunDirectory,
  progress: Progress,
  interruption: AbortSignal,
  context: RunContext,
  seenMessages: SeenMessages | undefined,
): Promise<InjectionCounts | undefined> {
  const { cluster, clients } = request;
  let injectionCounts: InjectionCounts | undefined;
  const interrupted = (): void => context.stop();
  interruption.addEventListener("abort", interrupted);
  if (interruption.aborted) context.stop();
  if (!runsUntilStopped(request.spec)) context.interruption = interruption;
  const isTimed = needsSteadyWrites(request, context);
  let stopWatching: (() => Promise<void>) | undefined;
  try {
    await context.recordServers();
    if (isTimed) stopWatching = context.recordProcesses();
    await setUp(request, context);
    const worked = await runWorkload(request, context, { directory, progress, seenMessages });
    context.requireHistory();
    const { faults, settles } = worked;
    injectionCounts = worked.injectionCounts;
    progress.phase("undoing any faults, and reading from every server");
    const recovery = storedVerdict(await recover(request, context, faults, settles));
    if (cluster.has("build") && recovery.verdict === "holds")
      await saveWatchLists(context, directory.file("servers"));
    if (isTimed && recovery.verdict === "holds" && !interruption.aborted) {
      await tryCleanup(() => clients.end?.(), warningsTo(directory));
      await runLoneClient(context, request.spec);
    }
    const { stoppedAt } = faults;
    directory.update({
      recovery,
      stoppedNs: context.stoppedNs,
      repairs: repairsOf(context),
      ...(context.hasDeparted !== undefined && { hasDeparted: context.hasDeparted }),
      ...(stoppedAt === undefined ? {} : { stoppedAt: formatStep(stoppedAt) }),
    });
  } catch (error) {
    context.stop();
    directory.update({ status: "failed", error: messageOf(error), stoppedNs: context.stoppedNs });
    throw error;
  } finally {
    interruption.removeEventListener("abort", interrupted);
    await tryCleanup(() => clients.end?.(), warningsTo(directory));
    await stopWatching?.();
    context.close();
    // A fault may have changed the servers' release.
    const ran = { ...directory.manifest.cluster, version: cluster.version };
    directory.update({ operations: context.operations, cluster: ran });
    await collect(cluster, directory);
  }
  if (runsUntilStopped(request.spec))
    directory.update({ status: "checking", durationMs: Math.ceil(context.stoppedNs / 1e6) });
  else directory.update({ status: interruption.aborted ? "interrupted" : "checking" });
  return injectionCounts;
}

async function setUp(request: PreparedRun, context: RunContext): Promise<void> {
  const session = new Session(context, {
    // The workers have the numbers below this one.
    process: context.options.workers,
    random: context.random("setup"),
    untilNs: context.cluster.clock.now() + recoveryMs * 1e6,
  });
  await request.clients.setup(session);
  for (const load of effectOfRun(request.spec).loads) await load.setup?.(session);
  await session.close();
}

/** `server.log` or `zookeeper.out.1`, but not the transaction log `log.100000001`. */
const textLogName = /\.(?:log|out)\b[\d.-]*$/;

/** Logs are evidence, but a run is useful without them. */
async function collect(cluster: Cluster, directory: RunDirectory): Promise<void> {
  const folder = directory.file("servers");
  // Half a disk looks like lost writes, so this file must exist first, whatever ends the collection.
  const missing = directory.file("serversMissing");
  writeAtomically(missing, "the collection has not finished\n");
  try {
    mkdirSync(folder, { recursive: true });
    await cluster.collect(folder);
    rmSync(missing);
  } catch (error) {
    writeAtomically(missing, `${redact(messageOf(error))}\n`);
  }
  redactLogs(folder);
}

/**
 * Servers log their settings, which may contain secrets. Only text logs are redacted, because the checks need
 * the disks unchanged.
 */
function redactLogs(folder: string): void {
  for (const path of existsSync(folder) ? filesBelow(folder) : [])
    if (textLogName.test(path)) writeAtomically(path, redact(readFileSync(path, "utf8")));
}

function initialManifest({
  spec,
  workload,
  cluster,
  schedule,
  requestedFaults,
  machineLimits,
  notChecked,
}: PreparedRun): RunManifest {
  const { kind, version: release, servers, voters } = cluster;
  // `zabcheck check` may be called from another folder.
  const absolute = (name: string): string => (isModule(name) ? resolve(name) : name);
  return newManifest({
    scenario: workload.name,
    command: null,
    seed: spec.seed,
    spec: formatRunSpec({
      ...spec,
      workload: absolute(spec.workload),
      variant: spec.variant && absolute(spec.variant),
    }),
    durationMs: spec.time,
    clients: workersOf(spec),
    cluster: { kind, version: release, servers, voters },
    ...(cluster.build === undefined ? {} : { build: cluster.build }),
    schedule: formatSchedule(schedule),
    requestedFaults,
    ...(machineLimits.length === 0 ? {} : { machineLimits }),
    ...(notChecked.length === 0 ? {} : { notChecked }),
  });
}
