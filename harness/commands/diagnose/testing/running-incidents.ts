/* Incidents on three stock servers whose files are collected later, while they run. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { OperatedEnsemble, without, writesIn } from "./operated-ensemble.ts";
import type { OperatedServers } from "./operated-servers.ts";

export interface RunningIncident {
  readonly accident: "none" | "wipe" | "restore";
  /** The ids of the servers that it affects. They start first. */
  readonly victims: readonly number[];
  /**
   * What happens before somebody collects the files. Ids are the order of a rolling restart; a number counts
   * writes.
   */
  readonly later: readonly (readonly number[] | number)[];
  readonly killed: readonly number[];
  readonly hasSrvr: boolean;
  readonly copyOrder: readonly number[];
  readonly writesBetweenCopies: number;
}

/** What has really happened, according to the stock servers. */
export interface Truth {
  readonly down: readonly string[];
  /** True if an acknowledged write was gone later. */
  readonly hasLost: boolean;
  readonly isRoutine: boolean;
}

const ids = [1, 2, 3];
const order = fc.shuffledSubarray(ids, { minLength: 3 });

export const runningIncidents: fc.Arbitrary<RunningIncident> = fc.record({
  accident: fc.constantFrom("none", "none", "wipe", "wipe", "restore"),
  victims: fc.shuffledSubarray(ids, { minLength: 1 }),
  later: fc.array(fc.oneof(order, fc.nat(60)), { maxLength: 3 }),
  killed: fc.oneof(fc.constant([]), fc.shuffledSubarray(ids, { minLength: 1, maxLength: 2 })),
  hasSrvr: fc.boolean(),
  copyOrder: order,
  writesBetweenCopies: fc.constantFrom(0, 3, 20),
});

/** More than a server takes between two snapshots, so that its log names some of them. */
const visibleWrites = 15;
/** A leader looks at its followers twice in a tick of 500 ms. */
const noticeMs = 1000;

/** Plays an incident in `folder`, and returns the folder of collected files. */
export async function liveThrough(
  incident: RunningIncident,
  stock: OperatedServers,
  folder: string,
): Promise<{ readonly collected: string; readonly truth: Truth }> {
  const { accident, victims, later, killed, hasSrvr } = incident;
  const ensemble = new OperatedEnsemble(stock, folder, ids.length);
  const acknowledged = new Set<string>();
  let hasLost = false;
  // After a loss, a server may never join.
  const settle = () => ensemble.operate("settle", hasLost ? 3000 : 60_000);
  const write = async (count: number): Promise<void> => {
    const trees = await ensemble.write(Array.from({ length: count }, () => "create"));
    hasLost ||= trees.length > 0 && without([...acknowledged], writesIn(...trees)).length > 0;
    for (const each of writesIn(...trees)) acknowledged.add(each);
  };
  const start = async (some: readonly number[]): Promise<void> => {
    await ensemble.operate("start", some.join(""));
    await settle();
    await write(1);
  };

  await start(ids);
  ensemble.backUp();
  await write(visibleWrites);
  if (accident !== "none") {
    const stopped = victims.length === 1 ? victims : ids;
    await ensemble.operate("kill", stopped.join(""));
    await ensemble.perform({ kind: accident, order: victims, count: victims.length, writes: [] });
    await start(victims);
    await start(stopped.filter((id) => !victims.includes(id)));
  }
  for (const step of later) {
    if (typeof step === "number") await write(step);
    else for (const id of step) await ensemble.operate("kill", id).then(() => start([id]));
  }
  await ensemble.operate("kill", killed.join(""));
  await sleep(noticeMs);
  const hasQuorum = killed.length < 2 && (await settle()).length > 1;

  const collected = join(folder, "collected");
  for (const id of incident.copyOrder) {
    if (hasSrvr) await ensemble.operate("srvr", id);
    cpSync(join(folder, `zk${id}`), join(collected, `zk${id}`), { recursive: true });
    if (hasQuorum) await write(incident.writesBetweenCopies);
  }
  await ensemble.operate("kill", ids.join(""));

  const truth = {
    down: killed.map((id) => `zk${id}`),
    hasLost,
    isRoutine: accident === "none" && killed.length === 0,
  };
  writeFileSync(join(folder, "incident.json"), JSON.stringify({ incident, truth }));
  return { collected, truth };
}
