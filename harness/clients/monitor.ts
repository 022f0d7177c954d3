import { askServer } from "../../clusters/index.ts";
import type { RunContext } from "./run-context.ts";

/** What monitoring tools and operators ask. Most of these walk through sessions, watches or connections while they change. */
const words = [
  "mntr",
  "cons",
  "dump",
  "wchs",
  "wchc",
  "wchp",
  "stat",
  "conf",
  "dirs",
  "envi",
  "isro",
  "hash",
  "crst",
  "srst",
] as const;

const restMs = 200;

/**
 * Asks the servers four-letter words until the run stops, as the monitoring of a real ensemble does. Nothing judges the answers.
 * A command that throws shows in its server's log, and one that blocks the server shows in the history.
 */
export async function monitor(context: RunContext): Promise<void> {
  const random = context.random("monitor");
  const endpoints = [...(context.cluster.endpoints?.().values() ?? [])];
  while (!context.stopping) {
    await askServer(random.pick(words), { ...random.pick(endpoints), timeoutMs: 500 });
    await context.sleep(restMs);
  }
}
