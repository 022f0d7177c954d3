import { disabled, pairs, type Action, type IdentitySet, type Server } from "../specification/index.ts";
import { fle, type Fle, type FleNotification } from "./state.ts";

/** `Messenger.WorkerReceiver`: takes a notification from the network, and answers for its server. */
export function workerReceiver(servers: IdentitySet<Server>): Action<Fle> {
  return fle.action("ReceiveNotmsg", pairs(servers), (now, next, i, j) => {
    const [notmsg, ...rest] = now.electionMsgs[j][i];
    // A message that a variant has added waits for the variant's own step.
    if (notmsg?.mtype !== "NOTIFICATION") return disabled;
    const isLooking = now.state[i] === "LOOKING";
    if (isLooking) {
      const waiting = now.recvQueue[i].filter(({ mtype }) => mtype !== "NONE");
      next.recvQueue[i] = [...waiting, notmsg];
    }
    next.electionMsgs[j][i] = rest;
    // A looking server answers servers that are behind. Any other server answers looking servers.
    const shouldReply = notmsg.mstate === "LOOKING" && (!isLooking || notmsg.mround < now.logicalClock[i]);
    if (!shouldReply) return;
    const toSend: FleNotification = {
      mtype: "NOTIFICATION",
      msource: i,
      mstate: now.state[i],
      mround: now.logicalClock[i],
      mvote: now.currentVote[i],
    };
    next.electionMsgs[i][j] = [...now.electionMsgs[i][j], toSend];
  });
}
