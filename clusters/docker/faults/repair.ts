import { setTimeout as sleep } from "node:timers/promises";
import { type Fault, serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { OperationError, type Zxid, inWords, knownRefusal } from "../../../model/index.ts";
import { readSnapshot, zxidOfLog, zxidOfSnapshot, zxidOfUnrenamedSnapshot } from "../../protocol/index.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { type DockerEnsemble, heldDead, isRemoved } from "./effect.ts";
import { hasForgottenItself, start } from "./lifecycle.ts";
import { logWrites } from "./log-writes.ts";
import { lostRecords } from "./lost-records.ts";

/*
 * Restarts servers, and repairs them as an operator would. A repair wipes a server's data, which is safe only
 * while all other voters serve. Each one is reported to the ensemble, and becomes a finding. There are two
 * reasons for a repair:
 *
 *     wipeIfRecordsLost      the server's log has a hole, which the server may not notice
 *     repairIfStartRefused   the server has exited at its start, and its log shows a known reason
 *
 * Faults reach them through these functions:
 *
 *     repairAfterFault   after a power cut; the server was started already
 *     restartAndRepair   after a full or failing disk; it alone looks for a hole
 *     rollingRestarts    for rolling restarts and upgrades
 *     repairAll          after all faults are undone
 *
 * There are two locks. The turn (`DockerEnsemble.inTurn`) covers one change of a container. The restart lock
 * covers a whole restart until the server serves again, and is always taken first.
 */

/** How long a server may take from its start until it serves. */
export const servingMsMax = 15_000;

const pollMs = 250;
/** `awaitOthersServing` gives up after about five seconds. */
const rolePollsMax = 20;

/** Fewer lines than a server writes during its start, so that none is from an earlier start. */
const logTailLines = 50;

/** Starts a dead server. The caller must hold the turn. Returns false if a current fault keeps it dead. */
export async function startDead(member: DockerServer, ensemble: DockerEnsemble): Promise<boolean> {
  const inForce = ensemble.inForce();
  if (heldDead(member.name, inForce)) return false;
  await start(member, ensemble);
  await logWrites.reconcile(member, inForce, ensemble);
  return true;
}

export interface RestartOptions {
  /** Called while the server is dead. */
  readonly whileDown?: (member: DockerServer) => Promise<void>;
  /** Also starts a server that has exited by itself. By default it stays dead, because that is a finding. */
  readonly revive?: boolean;
}

/**
 * Stops a server gracefully and starts it again. Returns false if the server is not started: a current fault
 * may keep it dead, and a server that is paused or has exited by itself is left alone.
 */
export async function restart(
  server: ServerName,
  ensemble: DockerEnsemble,
  { whileDown, revive = false }: RestartOptions = {},
): Promise<boolean> {
  const member = ensemble.member(server);
  return await ensemble.inTurn(async () => {
    const { running, paused } = await member.state();
    const hasExitedByItself = !running && !member.isKilled;
    if (paused || (hasExitedByItself && !revive)) return false;
    if (running) await member.stopServer();
    await whileDown?.(member);
    return await startDead(member, ensemble);
  });
}

/** The last restart that was requested in each ensemble. */
const lastRestarts = new WeakMap<DockerEnsemble, Promise<unknown>>();

/** Restarts servers one at a time, however many faults request it. */
async function withRestartLock<T>(ensemble: DockerEnsemble, work: () => Promise<T>): Promise<T> {
  const previous = lastRestarts.get(ensemble) ?? Promise.resolve();
  const result = previous.then(work);
  // The next restart waits for this one, but must not inherit its failure.
  lastRestarts.set(
    ensemble,
    result.catch(() => undefined),
  );
  return await result;
}

/** Restarts a server and waits until it serves again or is repaired. */
async function restartUntilServing(
  server: ServerName,
  ensemble: DockerEnsemble,
  options: RestartOptions,
): Promise<void> {
  if (await restart(server, ensemble, options)) await repairIfStartRefused(server, ensemble);
}

/**
 * Restarts each of the fault's servers, so that it reads its disk. Only then does it notice how a failed disk
 * has damaged its log. A log with lost records is a finding, whether or not the server notices.
 */
export async function restartAndRepair(fault: Fault, ensemble: DockerEnsemble): Promise<void> {
  for (const server of serversOf(fault)) {
    await withRestartLock(ensemble, async () => {
      // The result is ignored: the server must restart even if the others never serve.
      await awaitOthersServing(server, ensemble);
      const whileDown = (member: DockerServer): Promise<void> => wipeIfRecordsLost(member, ensemble);
      await restartUntilServing(server, ensemble, { revive: true, whileDown });
    });
  }
}

/** How long a rolling restart waits for all servers: after the last other fault, and in all. */
const allServingMs = { afterFaults: 45_000, max: 180_000 };
/** These wait in the same way, so they would only prolong each other. */
const rollingKinds: readonly Fault["kind"][] = ["rolling-restart", "upgrade"];

/**
 * Restarts servers one after the other, like an operator. Each restart begins when all servers serve. Ends
 * early when `isWanted` returns false. Throws OperationError "restart" if a server does not come back.
 */
export async function rollingRestarts(
  servers: readonly ServerName[],
  ensemble: DockerEnsemble,
  isWanted: () => boolean,
  whileDown?: (member: DockerServer) => Promise<void>,
): Promise<void> {
  for (const server of servers) {
    const options: RestartOptions = whileDown === undefined ? {} : { whileDown };
    // Another restart may get the lock after the wait, and leave a server down. Then the loop waits again.
    while (isWanted()) {
      const silent = await awaitAllServing(ensemble, isWanted);
      if (silent.length > 0 && isWanted()) throw notRestarted(server, silent);
      const outcome = await withRestartLock(ensemble, () => restartIfAllServe(server, ensemble, options));
      if (outcome === "done") break;
    }
  }
}

/** The caller must hold the restart lock. So this asks the servers once, and does not wait. */
async function restartIfAllServe(
  server: ServerName,
  ensemble: DockerEnsemble,
  options: RestartOptions,
): Promise<"done" | "postponed"> {
  if ((await silentServers(ensemble)).length > 0) return "postponed";
  await restartUntilServing(server, ensemble, options);
  return "done";
}

function notRestarted(server: ServerName, silent: readonly ServerName[]): OperationError {
  const problem = `${server} was not restarted, because ${inWords(silent)} did not serve for ${allServingMs.afterFaults / 1000} s or more`;
  return new OperationError("restart", problem, "the log of each server is in the run's folder");
}

/**
 * Waits until every server of the ensemble serves. Returns those that are still not serving at the time
 * limit. Other faults and their undos may keep one server after the other down, so their time does not count.
 */
async function awaitAllServing(
  ensemble: DockerEnsemble,
  isWanted: () => boolean,
): Promise<readonly ServerName[]> {
  const startMs = performance.now();
  let lastFaultMs = startMs;
  for (;;) {
    const silent = await silentServers(ensemble);
    const nowMs = performance.now();
    if (ensemble.unfinished().some(({ kind }) => !rollingKinds.includes(kind))) lastFaultMs = nowMs;
    const deadlineMs = Math.min(lastFaultMs + allServingMs.afterFaults, startMs + allServingMs.max);
    if (silent.length === 0 || nowMs >= deadlineMs || !isWanted()) return silent;
    await sleep(pollMs);
  }
}

/** The servers that do not serve now, except those that a reconfig has removed. */
async function silentServers(ensemble: DockerEnsemble): Promise<readonly ServerName[]> {
  const roles = [...(await ensemble.roles())];
  const inForce = ensemble.inForce();
  return roles
    .filter(([server, role]) => role === "none" && !isRemoved(server, inForce))
    .map(([server]) => server);
}

async function snapshotZxids(member: DockerServer): Promise<Zxid[]> {
  const snapshots: Zxid[] = [];
  // A server also starts from a snapshot that was not renamed, if it is complete. So only those are read.
  const unrenamed = await member.files.readData("/data", (name) => {
    const zxid = zxidOfSnapshot(name);
    if (zxid !== undefined) snapshots.push(zxid);
    return zxidOfUnrenamedSnapshot(name) !== undefined;
  });
  const complete = Object.entries(unrenamed).filter(([, bytes]) => isCompleteSnapshot(bytes));
  return [...snapshots, ...complete.map(([name]) => zxidOfUnrenamedSnapshot(name)!)];
}

function isCompleteSnapshot(bytes: Buffer): boolean {
  try {
    readSnapshot(bytes);
    return true;
  } catch {
    return false;
  }
}

/** Deletes the data of a dead server that has lost records without knowing it, if all others serve. */
async function wipeIfRecordsLost(member: DockerServer, ensemble: DockerEnsemble): Promise<void> {
  const logs = await member.files.readData(member.logFolder, (name) => zxidOfLog(name) !== undefined);
  const lost = lostRecords(logs, await snapshotZxids(member), member.plan.firstCounter);
  if (lost === undefined) return;
  const emptied = await awaitOthersServing(member.name, ensemble);
  if (emptied) await member.emptyData();
  const summary = `Its transaction log has a hole: ${lost.summary}. ${describeRepair(emptied)}`;
  ensemble.recordRepair({ ...lost, server: member.name, isEmptied: emptied, summary });
}

function describeRepair(emptied: boolean): string {
  return emptied
    ? "Its data directory was wiped, and it resynchronized from the leader."
    : "It was left as it is.";
}

/**
 * Called after all faults are undone. Starts servers that a failed fault left stopped, and repairs those that
 * exited by themselves.
 */
export async function repairAll(servers: readonly ServerName[], ensemble: DockerEnsemble): Promise<void> {
  for (const server of servers) {
    const member = ensemble.member(server);
    if (member.isKilled) await ensemble.inTurn(() => startDead(member, ensemble));
    else if (!(await member.state()).running) await repairIfStartRefused(server, ensemble);
  }
}

/** Waits for the fault's servers, which were started already, and repairs those that refuse to start. */
export async function repairAfterFault(fault: Fault, ensemble: DockerEnsemble): Promise<void> {
  for (const server of serversOf(fault)) {
    if (!heldDead(server, ensemble.inForce())) await repairIfStartRefused(server, ensemble);
  }
}

/**
 * A server that refuses to start for a known reason is a finding. If all others serve, it gets an empty disk,
 * as it would from an operator, and then fetches everything from its leader. A server that exited because it
 * was removed from the ensemble is started again once it is a member.
 */
export async function repairIfStartRefused(server: ServerName, ensemble: DockerEnsemble): Promise<void> {
  if ((await ensemble.awaitServing(server, servingMsMax)) !== "ended") return;
  const member = ensemble.member(server);
  if (await hasForgottenItself(member, ensemble)) {
    await ensemble.inTurn(() => startDead(member, ensemble));
    await ensemble.awaitServing(server, servingMsMax);
    return;
  }
  const refusal = knownRefusal(await member.log(logTailLines));
  // A server that has exited for an unknown reason is not repaired, and stays dead.
  if (refusal === undefined) return;
  const isWipeSafe = await awaitOthersServing(server, ensemble);
  const emptied = isWipeSafe && (await ensemble.inTurn(() => startWithEmptyDisk(member, ensemble)));
  ensemble.recordRepair({
    server,
    kind: "refusal",
    isEmptied: emptied,
    summary: `${refusal.summary} ${describeRepair(emptied)}`,
  });
  if (emptied) await ensemble.awaitServing(server, servingMsMax);
}

/**
 * Starts a dead server with an empty disk. The caller must hold the turn. Returns false if the server is
 * running: another fault, such as an upgrade, may have started it in the meantime, and a running server must
 * not lose its files.
 */
async function startWithEmptyDisk(member: DockerServer, ensemble: DockerEnsemble): Promise<boolean> {
  if ((await member.state()).running) return false;
  await member.emptyData();
  await startDead(member, ensemble);
  return true;
}

/** True if every other voter serves, or will soon. */
async function awaitOthersServing(server: ServerName, ensemble: DockerEnsemble): Promise<boolean> {
  // The only voter has nobody to fetch its data from.
  if (ensemble.voters.every((other) => other === server)) return false;
  for (let attempt = 0; attempt < rolePollsMax; attempt++) {
    const roles = await ensemble.roles();
    const serve = ensemble.voters.every((other) => other === server || roles.get(other) !== "none");
    if (serve) return true;
    await sleep(pollMs);
  }
  return false;
}
