import {
  nameOf,
  showPlainly,
  type Now,
  type Presentation,
  type Server,
  type Taken,
} from "../specification/index.ts";
import { electionSources } from "./sources.ts";
import type { Fle, FleNotification, FleVote } from "./state.ts";

const roles = {
  LEADING: { role: "leader", tone: "leads" },
  FOLLOWING: { role: "follower", tone: "follows" },
  LOOKING: { role: "looking", tone: "looks" },
} as const;

/** How an election among these servers is shown. */
export function presentation(members: readonly Server[]): Presentation<Fle> {
  return {
    channel: "electionMsgs",
    sources: electionSources,
    explanation,
    message(message) {
      const { mtype, ...fields } = message as FleNotification;
      if (mtype !== "NOTIFICATION") return showPlainly({ type: mtype, ...fields });
      const { mvote, mround } = fields;
      return `vote for ${candidateOf(mvote)} in round ${mround}`;
    },
    picture: (now) =>
      members.map((i) => ({
        name: nameOf(i),
        ...roles[now.state[i]],
        epoch: now.currentEpoch[i],
        facts: [`votes for ${candidateOf(now.currentVote[i])} in round ${now.logicalClock[i]}`],
        rows: [
          {
            label: "log",
            items: now.history[i].map(({ zxid }) => ({ text: zxid.join(":"), state: "on disk" })),
          },
        ],
      })),
    finding({ property, parameters: [voter], now }) {
      if (property === "VotesImprove") {
        const name = nameOf(voter as Server);
        return { sentence: `${name} changes its vote for a worse one`, marked: [name] };
      }
      const votes = (i: Server): number => now.leadingVoteSet[i].size;
      const leader = members.find((i) => now.state[i] === "LEADING" && 2 * votes(i) <= members.length)!;
      return {
        sentence: `${nameOf(leader)} leads with the votes of only ${votes(leader)} of ${members.length} servers`,
        marked: [nameOf(leader)],
      };
    },
  };
}

const actionPhrases: { readonly [action: string]: string } = {
  ReceiveNotmsg: "receives a vote",
  NotmsgTimeout: "waits for votes, and none comes",
  HandleNotmsg: "handles a received vote or a timeout",
  WaitNewNotmsg: "has a quorum, and waits for a better vote",
  ZabTimeout: "looks for a leader again",
  LeaderAdvanceEpoch: "begins a new epoch",
  FollowerUpdateEpoch: "takes the epoch of its leader",
  LeaderAdvanceZxid: "logs a transaction",
  FollowerUpdateZxid: "logs a transaction of its leader",
};

function explanation(before: Now<Fle>, after: Now<Fle>, { action, parameters }: Taken): string {
  const i = parameters[0] as Server;
  const candidate = candidateOf(after.currentVote[i]);
  const sentence = `${nameOf(i)} ${actionPhrases[action]}.`;
  if (before.state[i] === "LOOKING" && after.state[i] !== "LOOKING")
    return `${sentence} It now ${after.state[i] === "LEADING" ? "leads" : `follows ${candidate}`}.`;
  const hasChangedVote = candidate !== candidateOf(before.currentVote[i]);
  return hasChangedVote ? `${sentence} It now votes for ${candidate}.` : sentence;
}

function candidateOf({ proposedLeader }: FleVote): string {
  return proposedLeader === null ? "nobody" : nameOf(proposedLeader);
}
