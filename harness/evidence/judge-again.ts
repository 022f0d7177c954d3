import { join } from "node:path";
import { logChecks, type JudgedServerLogs, type Verdict } from "../../checkers/index.ts";
import type { Event } from "../../model/index.ts";
import { readManifest, runFiles } from "../../results/store/index.ts";
import { judgeDisks } from "./judge-disks.ts";
import { judgeMessages } from "./judge-messages.ts";
import { judgeServers } from "./judge-servers.ts";

/** The verdicts that are judged again, under the names that the run may have used. */
const judgedAgain: ReadonlySet<string> = new Set([...Object.keys(logChecks), "disks", "server-logs"]);

const kinds = ["embedded", "connected", "system"] as const;

/**
 * Rejudges what the servers of a stored run left: their disks, logs and messages. `ofHistory` are the verdicts on its
 * history. All other verdicts are kept from the end of the run, because they need what only the run could see: whether its
 * servers recovered, and known defects that appeared while it was active.
 */
export async function judgeAgain(
  directory: string,
  events: readonly Event[],
  ofHistory: readonly Verdict[],
): Promise<{
  readonly verdicts: readonly Verdict[];
  readonly findings: JudgedServerLogs["findings"] | undefined;
}> {
  const { cluster, logsZeroMs, messagesZeroMs, verdicts: own } = readManifest(directory);
  const folder = join(directory, runFiles.servers);
  const voters = cluster.voters ?? cluster.servers;
  const kind = kinds.find((each) => each === cluster.kind) ?? "docker";
  const disks = kind === "connected" || kind === "system" ? [] : judgeDisks({ folder, events, voters });
  // Without the clock of the logs, it is unknown which errors a fault explains.
  const logs =
    logsZeroMs === undefined
      ? undefined
      : await judgeServers({ events, cluster: kind, logs: folder, zeroMs: logsZeroMs, seen: [] });
  const path = join(directory, runFiles.messages);
  const messages =
    messagesZeroMs === undefined
      ? []
      : judgeMessages({ path, events, voters: voters.length, zeroMs: messagesZeroMs });
  const judged = [...disks, ...messages, ...(logs?.verdicts ?? [])];
  const names = new Set([...ofHistory, ...judged].map(({ name }) => name));
  const kept = own.filter(({ name }) => !names.has(name) && !judgedAgain.has(name));
  return { verdicts: [...kept, ...judged], findings: logs?.findings };
}
