import type { FiniteSet, Server } from "../specification/index.ts";
import type { Message, ZabMessageType } from "./messages.ts";
import type { Draft, Read } from "./state.ts";

/** What `from` has sent to `to` and `to` may process next. */
export function head(now: Read, from: Server, to: Server): Message | null {
  return now.msgs[from][to][0] ?? null;
}

/** `PendingCEPOCH(to, from)` and so on: the head of the channel, if it is of this type. */
export function pending<T extends ZabMessageType>(
  now: Read,
  from: Server,
  to: Server,
  mtype: T,
): Extract<Message, { readonly mtype: T }> | undefined {
  const message = head(now, from, to);
  return message?.mtype === mtype ? (message as Extract<Message, { readonly mtype: T }>) : undefined;
}

/** `Send(i, j, m)` */
export function send(next: Draft, from: Server, to: Server, message: Message): void {
  next.msgs[from][to] = [...next.msgs[from][to], message];
}

/** `Discard(i, j)` */
export function discard(next: Draft, from: Server, to: Server): void {
  next.msgs[from][to] = next.msgs[from][to].slice(1);
}

/** `Reply(i, j, m)`: i takes the first message from j, and sends m. */
export function reply(next: Draft, i: Server, j: Server, message: Message): void {
  discard(next, j, i);
  send(next, i, j, message);
}

/** `Clean(i, j)`: the connection is gone, and with it the messages in flight. */
export function clean(next: Draft, i: Server, j: Server): void {
  next.msgs[i][j] = [];
  next.msgs[j][i] = [];
}

/** The leader sends a message to each of these servers that is its learner. */
export function broadcast(
  now: Read,
  next: Draft,
  leader: Server,
  recipients: FiniteSet<Server>,
  message: Message,
): void {
  for (const learner of recipients) {
    if (learner !== leader && now.learners[leader].has(learner)) send(next, leader, learner, message);
  }
}
