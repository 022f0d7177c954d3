import { disabled, each, type Action, type IdentitySet, type Server } from "../specification/index.ts";
import { fle, noVotes, type Fle } from "./state.ts";

/**
 * The actions of an election with far fewer states, so that three servers can be explored.
 *
 * In FastLeaderElection.tla, one step puts a notification or a timeout into the server's `recvQueue`, and a
 * later step handles it. Each order of these steps among the servers gives other states.
 *
 * Differs: here a server handles the entry in the step in which it arrives (`withHandling`), and then resets
 * the variables that it will never read (`forgetUnread`). The specification allows `messages` notifications
 * on each link, and as many again in each `recvQueue`. Here they do not pile up in a queue, so the same bound
 * leaves room for fewer. `reduction.soak.test.ts` compares both models in small bounds; there is no proof.
 */
export function reduced(
  servers: IdentitySet<Server>,
  actions: readonly Action<Fle>[],
): readonly Action<Fle>[] {
  const handle = actionNamed(actions, "HandleNotmsg");
  const wait = actionNamed(actions, "WaitNewNotmsg");
  // This replaces the specification's NotmsgTimeout, which is disabled while a vote is under way to server i.
  // There, two servers can both time out first, and then both send their votes again. Here, a timeout sends
  // the vote in the same step. With that guard, the first server's vote would disable the second's timeout.
  const timeout = fle.action("NotmsgTimeout", each(servers), (now, next, i) => {
    if (now.state[i] !== "LOOKING") return disabled;
    next.recvQueue[i] = [{ mtype: "NONE" }];
  });

  /** The action, after which its server handles its queue in the same step. */
  const withHandling = (action: Action<Fle>): Action<Fle> => ({
    ...action,
    // Pages show the guards in the source of `wrapped`.
    wrapped: action.effect,
    effect(now, next, ...parameters) {
      if (action.effect(now, next, ...parameters) === disabled) return disabled;
      const i = parameters[0] as Server;
      // `wait` and `handle` continue from the result so far, so `next` is also their `now`. Each does nothing
      // if it is disabled. A better vote makes `wait` end the waiting, and `handle` then adopts that vote.
      if (next.recvQueue[i].length > 0) wait.effect(next, next, i);
      handle.effect(next, next, i);
      forgetUnread(servers, next, i);
    },
  });

  // HandleNotmsg is now a part of every other action, so it needs no step of its own.
  return actions
    .filter((action) => action !== handle)
    .map((action) => withHandling(action.name === timeout.name ? timeout : action));
}

function actionNamed(actions: readonly Action<Fle>[], name: string): Action<Fle> {
  const found = actions.find((action) => action.name === name);
  if (found === undefined) throw new Error(`the election has no action ${name}`);
  return found;
}

/**
 * Resets what server i will never read, so that states which differ only there become equal. No decision
 * depends on a vote's `version`, or on what a server has collected in an election that it has ended.
 */
function forgetUnread(servers: IdentitySet<Server>, next: Fle, i: Server): void {
  const isLooking = next.state[i] === "LOOKING";
  for (const votes of [next.receiveVotes[i], next.outOfElection[i]]) {
    const kept = isLooking ? votes : noVotes(servers);
    for (const j of servers.members) votes[j] = { ...kept[j], version: 0 };
  }
  if (isLooking) return;
  next.recvQueue[i] = [];
  next.waitNotmsg[i] = false;
}
