import { project, update, type FiniteSet, type Server } from "../specification/index.ts";
import type { Channel, Message, ZabMessageType } from "./messages.ts";
import type { Draft, Read } from "./state.ts";

const headOf = (channel: Channel): Message | null => channel[0] ?? null;
const tailOf = (channel: Channel): Channel => channel.slice(1);
const append = (channel: Channel, message: Message): Channel => [...channel, message];

/** What `from` has sent to `to` and `to` may process next. */
export function head(now: Read, from: Server, to: Server): Message | null {
  return project(now.msgs[from], to, headOf);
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
  update(next.msgs[from], to, append, message);
}

/** `Discard(i, j)` */
export function discard(next: Draft, from: Server, to: Server): void {
  update(next.msgs[from], to, tailOf);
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

/** The leader's messages to every server in a book of acknowledgements that is connected and is its learner. */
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
