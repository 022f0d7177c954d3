import type { Server } from "../specification/index.ts";
import type { AnyFleMessage, Fle, FleNotification } from "./state.ts";

/** For a variant of the servers' election: sends a message on the link from one server to another. */
export function sendMessage<Message extends AnyFleMessage>(
  next: Fle<Message>,
  from: Server,
  to: Server,
  message: NoInfer<FleNotification | Message>,
): void {
  next.electionMsgs[from][to] = [...next.electionMsgs[from][to], message];
}

/** Takes the oldest message from that link, if it has this `mtype`. */
export function receiveMessage<
  Message extends AnyFleMessage,
  Type extends (FleNotification | Message)["mtype"],
>(
  next: Fle<Message>,
  from: Server,
  to: Server,
  mtype: Type,
): Extract<FleNotification | Message, { mtype: Type }> | undefined {
  const [message, ...later] = next.electionMsgs[from][to];
  if (message?.mtype !== mtype) return undefined;
  next.electionMsgs[from][to] = later;
  return message as Extract<FleNotification | Message, { mtype: Type }>;
}
