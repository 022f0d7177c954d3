import { existsSync } from "node:fs";
import { withLikelyIssues, withSameCauses, worst, type Verdict } from "../../checkers/index.ts";
import { messageOf } from "../../model/index.ts";
import { renderRun, type RunDirectory } from "../../results/index.ts";
import { judgeDisks } from "../evidence/judge-disks.ts";
import { judgeMessages } from "../evidence/judge-messages.ts";
import { judgeServers } from "../evidence/judge-servers.ts";
import { writeReadableLogs } from "../evidence/readable-log.ts";
import { runEvidence } from "../evidence/run-evidence.ts";
import { testedVerdict } from "../evidence/tested.ts";
import type { Progress } from "../terminal/progress.ts";
import type { PreparedWorkload } from "../workloads/workload.ts";
import type { RunRequest } from "./request.ts";
import type { World } from "./world.ts";

/** Judges what a run has recorded, and keeps the verdicts, their evidence and the report in its directory. */
export async function judge(
  request: RunRequest,
  directory: RunDirectory,
  progress: Progress,
  interruption: AbortSignal,
  world: World,
  recovery: Verdict,
): Promise<void> {
  directory.update({ status: "checking" });
  const verdicts: Verdict[] = [recovery];
  /** The verdicts of the first check that is specific to the workload, unlike ZooKeeper's promises. */
  let subject: readonly Verdict[] = [];
  const { cluster } = request;
  const { checks } = request.workload;
  progress.stage(`checking ${world.operations} operations`);
  for (const [i, check] of checks.entries()) {
    progress.update(i / checks.length, check.name);
    const found = await outcomeOf(check, world);
    verdicts.push(...found);
    if (subject.length === 0 && check.name !== "zookeeper") subject = found;
  }
  const zeroMs = cluster.kind === "embedded" ? world.startNs / 1e6 : world.startedAtMs;
  directory.update({ logsZeroMs: zeroMs });
  const { events } = world.recorder;
  if (cluster.kind === "embedded" || cluster.kind === "docker") {
    progress.stage("comparing the servers' disks");
    const folder = directory.file("servers");
    // Embedded servers write a readable log themselves.
    const readable = cluster.kind === "docker" ? { onRead: writeReadableLogs.bind(undefined, folder) } : {};
    verdicts.push(...judgeDisks({ folder, events, voters: cluster.voters, ...readable }));
  }
  if (existsSync(directory.file("messages"))) {
    progress.stage("comparing the servers' messages with the model of Zab");
    verdicts.push(
      ...judgeMessages({
        path: directory.file("messages"),
        events,
        voters: cluster.voters.length,
        zeroMs: world.startedMonotonicMs,
      }),
    );
  }
  const servers = await judgeServers({
    events,
    cluster: cluster.kind,
    logs: directory.file("servers"),
    zeroMs,
    seen: cluster.seenDefects,
    ...(request.logPatterns === undefined ? {} : { patterns: request.logPatterns }),
  });
  const { schedule, clients, durationMs, requiredFaults: wanted = [] } = request;
  const { wantsFaults = schedule.length > 0 } = request;
  const interrupted = interruption.aborted;
  const tested = testedVerdict({
    ...{ events, clients, schedule, wanted, wantsFaults, durationMs, interrupted, subject },
  });
  const found = withSameCauses([tested, ...verdicts, ...servers.verdicts]);
  const all = withLikelyIssues(found, servers.findings);
  directory.update({
    status: interrupted ? "interrupted" : "complete",
    endedAt: new Date().toISOString(),
    outcome: worst(all.map(({ verdict }) => verdict)),
    verdicts: all,
  });
  // Comes after the verdicts, so that they are not lost if the evidence fails.
  const { logs } = servers;
  const { stoppedNs } = world;
  // It counts what happens to ZooKeeper's servers and sessions.
  if (cluster.kind !== "system")
    directory.update({ evidence: runEvidence({ events, schedule, verdicts: all, logs, zeroMs, stoppedNs }) });
  if (request.report === false) return;
  progress.stage("writing the report");
  await renderRun(directory.path);
}

/** If a checker fails, its verdict is unknown, with the reason. */
async function outcomeOf(
  check: PreparedWorkload["checks"][number],
  world: World,
): Promise<readonly Verdict[]> {
  try {
    const verdicts = await check.run(world.recorder.events);
    return "name" in verdicts ? [verdicts] : verdicts;
  } catch (error) {
    const reason = messageOf(error);
    return [{ name: check.name, verdict: "unknown", detail: `The checker failed: ${reason}` }];
  }
}
