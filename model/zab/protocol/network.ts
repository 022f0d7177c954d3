/*
 * A connection is like one of TCP: it keeps its messages in order, and each end closes by itself. What a
 * server has sent can still arrive after it has closed its end. What is sent to a closed end is lost.
 */
import type { Server } from "../../specification/index.ts";
import type { Rules } from "./rules.ts";
import type { AnyMessage, AnyZab, Progress, ToFollower, ToLeader, Zab } from "./state.ts";

/** A leader sends a message to these followers. */
export function send<Message extends AnyMessage>(
  zab: Zab<Message>,
  leader: Server,
  followers: readonly Server[],
  message: NoInfer<ToFollower | Message>,
): void {
  for (const follower of followers) {
    if (zab.leader[follower] === leader) zab.toFollower[follower] = [...zab.toFollower[follower], message];
  }
}

/** A follower sends a message to its leader. */
export function reply<Message extends AnyMessage>(
  zab: Zab<Message>,
  follower: Server,
  message: NoInfer<ToLeader | Message>,
): void {
  const leader = zab.leader[follower]!;
  if (zab.progress[leader][follower] === null) return;
  zab.toLeader[leader][follower] = [...zab.toLeader[leader][follower], message];
}

/** Takes the oldest message from one of these queues, if it has this type. */
export function receive<Message extends AnyMessage, Type extends Message["type"]>(
  queues: { [follower in Server]: readonly Message[] },
  follower: Server,
  type: Type,
): Extract<Message, { type: Type }> | undefined {
  const queue = queues[follower];
  if (queue[0]?.type !== type) return undefined;
  queues[follower] = queue.slice(1);
  return queue[0] as Extract<Message, { type: Type }>;
}

/** The followers that have come exactly this far in their handshake with the leader. */
export function followersAt(
  zab: AnyZab,
  rules: Rules,
  leader: Server,
  ...phases: Progress[]
): readonly Server[] {
  return rules.servers.filter((follower) => phases.includes(zab.progress[leader][follower]!));
}

/** The leader closes its end of a connection. */
export function disconnect(zab: AnyZab, leader: Server, follower: Server): void {
  zab.progress[leader][follower] = null;
  zab.toLeader[leader][follower] = [];
}

/** The server closes its connections, forgets everything but its disk, and looks for a leader again. */
export function leave(zab: AnyZab, rules: Rules, server: Server): void {
  zab.leader[server] = null;
  zab.delivered[server] = null;
  zab.toFollower[server] = [];
  zab.term[server] = null;
  for (const follower of rules.servers) disconnect(zab, server, follower);
}
