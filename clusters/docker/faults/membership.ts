import { setTimeout as sleep } from "node:timers/promises";
import { OperationError, type ZnodeRequest } from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { type Peer, memberLine, memberLines } from "../configuration/configuration.ts";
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
  whyUnsupported({ voters, releases, deployment }) {
    if (deployment.hasWildcard === true) return "all servers would take over the leader's wildcard address";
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

/** For each ensemble: the newest version of its configuration that a request has named. */
const requestedVersions = new WeakMap<DockerEnsemble, number>();

/**
 * Repeats the request until the ensemble's configuration shows the change for good. The response to a reconfig
 * may be lost, and always is if the leader leaves. Throws OperationError if the change never happens.
 *
 * A request that we have given up can still commit, and a server may show an old configuration. So each request
 * names the version that it changes, and only a version that no request has named is final. If the members
 * are right in an earlier version, they are committed again. That also ends a proposal that only one server has
 * logged: in each election, that server would wait for a quorum of the proposed members.
 */
async function changeMembership(
  server: ServerName,
  change: "add" | "remove",
  ensemble: DockerEnsemble,
): Promise<void> {
  const { id } = ensemble.member(server).plan;
  const isJoining = change === "add";
  const deadline = performance.now() + changeMsMax;
  let lastResponse = "no server answered";
  while (performance.now() < deadline) {
    const members = await membersNow(server, ensemble);
    // Both requests go to other servers than this one. If none answers, `members` is undefined.
    if (members !== undefined) {
      const requestedVersion = requestedVersions.get(ensemble) ?? -1;
      const isShown = members.types.has(id) === isJoining;
      if (isShown && members.version > requestedVersion) return;
      requestedVersions.set(ensemble, Math.max(requestedVersion, members.version));
      const request = isShown
        ? reconfigOf(members, { members: members.lines.join(",") })
        : requestFor(server, members, ensemble);
      const response = await ensemble.requestAsAdmin(request, [server], askMs);
      if (response !== undefined) lastResponse = response.error ?? "it was granted";
    }
    await sleep(pollMs);
  }
  throw new OperationError(
    "reconfig",
    `${server} could not be ${isJoining ? "added to" : "removed from"} the ensemble within ${changeMsMax} ms: ${lastResponse}`,
    "did too many servers fail at the same time?",
  );
}

/** A request that succeeds only while the ensemble has this version of its configuration. */
function reconfigOf(
  { version }: Members,
  change: { readonly [field in "joining" | "leaving" | "members"]?: string },
): ZnodeRequest {
  return { op: "reconfig", joining: null, leaving: null, members: null, ...change, version };
}

/** The request that removes a server if it is among these members, and adds it otherwise. */
function requestFor(server: ServerName, members: Members, ensemble: DockerEnsemble): ZnodeRequest {
  const { addresses, grouping } = ensemble;
  const peerOf = (name: ServerName): Peer => {
    const { id } = ensemble.member(name).plan;
    return { id, hosts: addresses.hostsOf(name), type: members.types.get(id) ?? "participant" };
  };
  const isMember = (name: ServerName): boolean => members.types.has(peerOf(name).id);
  // Servers with weights refuse an incremental change, so they get the whole list.
  if (grouping !== undefined) {
    const next = addresses.servers.filter((name) => (name === server ? !isMember(name) : isMember(name)));
    return reconfigOf(members, { members: memberLines(next.map(peerOf), grouping).join(",") });
  }
  const peer = peerOf(server);
  return reconfigOf(members, isMember(server) ? { leaving: String(peer.id) } : { joining: memberLine(peer) });
}

/** The ensemble's configuration. */
interface Members {
  /** By the id of each member. */
  readonly types: ReadonlyMap<number, Peer["type"]>;
  /** All but the version, with groups and weights. */
  readonly lines: readonly string[];
  readonly version: number;
}

async function membersNow(server: ServerName, ensemble: DockerEnsemble): Promise<Members | undefined> {
  const response = await ensemble.requestAsAdmin(
    { op: "getData", path: "/zookeeper/config" },
    [server],
    askMs,
  );
  if (response === undefined || response.error !== null) return undefined;
  const text = response.result.data ?? "";
  const lines = [...text.matchAll(/^server\.(\d+)=.*/gm)];
  const [, version = "0"] = /^version=(\w+)/m.exec(text) ?? [];
  return {
    types: new Map(
      lines.map(([line, id]) => [Number(id), line.includes(":observer") ? "observer" : "participant"]),
    ),
    lines: text.match(/^(?:server|group|weight)\..*/gm) ?? [],
    version: Number.parseInt(version, 16),
  };
}
