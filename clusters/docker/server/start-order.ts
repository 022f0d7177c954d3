import { setTimeout as sleep } from "node:timers/promises";
import { inParallel } from "../all.ts";
import type { DockerServer } from "./docker-server.ts";
import { type QuorumView, awaitQuorum } from "./quorum.ts";

const pollMs = 200;

export interface StartNeeds {
  /** A schedule holds messages, so it must know the first leader. */
  readonly holdsMessages: boolean;
  readonly hasWildcard: boolean;
  /** How long the servers that start first may take. */
  readonly timeoutMs: number;
}

/** Starts these servers for the first time: all at once, unless it matters which of them leads. */
export async function startInOrder(
  members: readonly DockerServer[],
  view: QuorumView,
  { holdsMessages, hasWildcard, timeoutMs }: StartNeeds,
): Promise<void> {
  const voters = members.filter(({ name }) => view.voters().includes(name));
  if (holdsMessages) await startLastVoter(voters, view, timeoutMs);
  else if (hasWildcard) await startLowestQuorum(voters, view, timeoutMs);
  const waiting = members.filter(({ wasStarted }) => !wasStarted);
  await inParallel(waiting, (member) => member.startServer());
}

/**
 * Of two equal servers, the one with the higher number wins an election. Schedules rely on that, so their
 * first leader must be the last voter, even on a busy machine.
 */
async function startLastVoter(
  voters: readonly DockerServer[],
  view: QuorumView,
  timeoutMs: number,
): Promise<void> {
  const member = voters.at(-1)!;
  await member.startServer();
  const deadline = performance.now() + timeoutMs;
  const isStarting = async (): Promise<boolean> =>
    (await view.status(member)) === undefined && (await member.state()).running;
  while (performance.now() < deadline && (await isStarting())) await sleep(pollMs);
}

/**
 * With ZOOKEEPER-2164, a server with a wildcard address cannot join a leader with a higher number. A run
 * should show that after a fault, and not fail to start. So the lowest numbers elect the first leader.
 */
async function startLowestQuorum(
  voters: readonly DockerServer[],
  view: QuorumView,
  timeoutMs: number,
): Promise<void> {
  const quorum = voters.slice(0, Math.floor(voters.length / 2) + 1);
  await inParallel(quorum, (member) => member.startServer());
  await awaitQuorum({ ...view, members: () => quorum }, timeoutMs, true);
}
