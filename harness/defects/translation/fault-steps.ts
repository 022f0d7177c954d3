import type { Server } from "../../../model/index.ts";
import { breakpoints } from "../../../model/zookeeper/index.ts";
import * as step from "../../faults/build-steps.ts";
import { type PathTransition, Obstacle, serversIn, waitsForQuorum } from "./moments.ts";
import type { ScheduleWriter } from "./schedule-writer.ts";

/** The third server's handler completes the quorum for the new epoch, and fails to write it. */
export function failEpoch(
  out: ScheduleWriter,
  { action, before }: PathTransition,
  leader: Server,
  follower: Server,
): void {
  const third: Server = serversIn(before).find((server) => ![leader, follower].includes(server))!;
  if (before.peer[third].state !== "LOOKING")
    throw new Obstacle(`${action} needs a third server that looks for a leader`);
  const to = out.name(leader);
  const held = (server: Server) => ({ types: ["FOLLOWERINFO"], from: out.name(server), to }) as const;
  out.emit({ do: "hold", ...held(follower) }, { do: "hold", ...held(third) });
  out.restore(leader);
  for (const server of [follower, third] as readonly Server[]) {
    out.restore(server);
    out.emit({ do: "await message", ...held(server) });
  }
  out.emit(step.breakAt(breakpoints[action]!, to), { do: "release", ...held(third) }, step.awaitBreak(to));
  out.cut(third);
  out.emit({ do: "release", ...held(follower) });
  out.meet(leader, follower, []);
}

/** A follower gets NEWLEADER, and comes as far as the action's breakpoint. */
export function stopInNewLeader(
  out: ScheduleWriter,
  { action, servers: [follower, leader] }: PathTransition,
): void {
  const from = out.name(leader!);
  const to = out.name(follower!);
  out.dropPasses(from, to);
  out.emit(step.breakAt(breakpoints[action]!, to), step.pass("NEWLEADER", from, to), step.awaitBreak(to));
}

/** A server is elected, and killed before it has synchronized its follower. */
export function killElected(
  out: ScheduleWriter,
  { action, servers, parameters: [, , isAccepted] }: PathTransition,
): void {
  const [leader, follower] = servers as readonly [Server, Server];
  const from = out.name(leader);
  const to = out.name(follower);
  const last =
    isAccepted === true
      ? ({ types: ["ACKEPOCH"], from: to, to: from } as const)
      : ({ types: ["LEADERINFO"], from, to } as const);
  const breakpoint = breakpoints[action];
  out.emit(breakpoint === undefined ? { do: "hold", ...last } : step.breakAt(breakpoint, from));
  for (const server of servers) out.restore(server);
  out.emit(breakpoint === undefined ? { do: "await message", ...last } : step.awaitBreak(from));
  out.kill(leader);
  out.cut(follower);
  if (breakpoint === undefined) out.emit({ do: "release", ...last });
}

/** Makes a server lose its connections. */
export function disconnectServer(
  out: ScheduleWriter,
  { before, after }: PathTransition,
  server: Server,
): void {
  if (waitsForQuorum(before, server))
    throw new Obstacle("a leader that waits for a quorum does not notice that its follower is gone");
  out.cut(server, out.threads.endTerm(server, after));
}
