import { setTimeout as sleep } from "node:timers/promises";
import { OperationError } from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { memberLine } from "../configuration.ts";
import { type DockerEnsemble, type FaultEntry } from "./effect.ts";
import { restart, servingMsMax } from "./repair.ts";

/** The time limit for one change of the members. */
const changeMsMax = 20_000;
const pollMs = 100;
const askMs = 2_000;

/**
 * Servers leave the ensemble by reconfig while their processes keep running, and spares start and join.
 * Undoing it does the opposite.
 */
export const reconfig: FaultEntry = {
  how: "requests of an administrator's session, and a spare server",
  mechanisms: [],
  needs: "spare",
  whyUnsupported({ voters, releases }) {
    if (voters < 3) {
      return `an ensemble of ${voters} is too small to lose a server: --servers 3 or more`;
    }
    const old = releases.find((release) => release?.startsWith("3.4.") === true);
    return old === undefined ? undefined : `ZooKeeper ${old} has no reconfig`;
  },
  async refuse(fault, ensemble) {
    if (fault.kind !== "reconfig") return undefined;
    // One that is being undone counts too. It would kill its spare after the next change has added it again.
    const other = ensemble.unfinished().some(({ kind }) => kind === "reconfig");
    if (other) return "another change of the membership is in force";
    const left = ensemble.voters.length - fault.leaving.length;
    return left < 2 ? "two voters must be left" : undefined;
  },
  async inject(fault, ensemble) {
    if (fault.kind !== "reconfig") return;
    for (const server of fault.joining) await join(server, ensemble);
    for (const server of fault.leaving) await changeMembership(server, "remove", ensemble);
  },
  async revert(fault, ensemble) {
    if (fault.kind !== "reconfig") return;
    // Servers join before others leave, as in `inject`, so the ensemble is never smaller than necessary.
    for (const server of fault.leaving) await join(server, ensemble);
    for (const server of fault.joining) {
      await changeMembership(server, "remove", ensemble);
      await ensemble.inTurn(() => ensemble.member(server).killServer());
    }
  },
};

async function join(server: ServerName, ensemble: DockerEnsemble): Promise<void> {
  const member = ensemble.member(server);
  // A server must follow the leader before it can be added. If it was restarted while it was removed, it has
  // read that it is not a member ("My id 1 not in the peer list"), and has exited.
  if ((await ensemble.awaitServing(server, 0)) !== "serves") {
    await restart(server, ensemble, { revive: true, whileDown: () => member.resetConfiguration() });
  }
  await ensemble.awaitServing(server, servingMsMax);
  await changeMembership(server, "add", ensemble);
}

/**
 * Repeats the request until the ensemble's configuration shows the change. The response to a reconfig may be
 * lost, and always is if the leader leaves. Throws OperationError if the change never happens.
 */
async function changeMembership(
  server: ServerName,
  change: "add" | "remove",
  ensemble: DockerEnsemble,
): Promise<void> {
  const { id, address } = ensemble.member(server).plan;
  const isJoining = change === "add";
  // An incremental reconfig names a joining server by its line in zoo.cfg, and a leaving one by its id.
  const request = {
    op: "reconfig",
    joining: isJoining ? memberLine(id, address, "participant") : null,
    leaving: isJoining ? null : String(id),
    members: null,
    version: -1,
  } as const;

  const deadline = performance.now() + changeMsMax;
  let lastResponse = "no server answered";
  while (performance.now() < deadline) {
    const members = await membersNow(server, ensemble);
    // Both requests go to other servers than this one. If none answers, `members` is undefined.
    const isDone = members !== undefined && members.has(id) === isJoining;
    if (isDone) return;
    const response = await ensemble.requestAsAdmin(request, [server], askMs);
    if (response !== undefined) lastResponse = response.error ?? "it was granted";
    await sleep(pollMs);
  }
  throw new OperationError(
    "reconfig",
    `${server} could not be ${isJoining ? "added to" : "removed from"} the ensemble within ${changeMsMax} ms: ${lastResponse}`,
    "did too many servers fail at the same time?",
  );
}

/** The ids of the servers in the ensemble's configuration. */
async function membersNow(
  server: ServerName,
  ensemble: DockerEnsemble,
): Promise<ReadonlySet<number> | undefined> {
  const response = await ensemble.requestAsAdmin(
    { op: "getData", path: "/zookeeper/config" },
    [server],
    askMs,
  );
  if (response === undefined || response.error !== null) return undefined;
  const text = response.result.data ?? "";
  return new Set([...text.matchAll(/^server\.(\d+)=/gm)].map(([, number]) => Number(number)));
}
