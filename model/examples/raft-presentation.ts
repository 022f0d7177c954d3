import { inWords } from "../plural.ts";
import { nameOf, type Presentation, type Server } from "../specification/index.ts";
import type { RaftMessage } from "./raft-messages.ts";
import type { Raft } from "./raft-state.ts";

/** How the steps, the states and the violations of Raft are shown. */
export function presentation(all: readonly Server[]): Presentation<Raft> {
  return {
    step(_before, _after, { parameters: [message] }) {
      // Only a step whose first parameter is a message gets its own sentence.
      if (typeof message !== "object" || message === null || !("mtype" in message)) return undefined;
      const { mtype, mterm, msource, mdest } = message as RaftMessage;
      return `${nameOf(mdest)} gets ${mtype} of term ${mterm} from ${nameOf(msource)}`;
    },
    picture: (now) =>
      all.map((i) => ({
        name: nameOf(i),
        role: now.state[i].toLowerCase(),
        tone: ({ Leader: "leads", Follower: "follows", Candidate: "looks" } as const)[now.state[i]],
        facts: [
          `term ${now.currentTerm[i]}`,
          `votes from ${inWords([...now.votesGranted[i]].map(nameOf)) || "nobody"}`,
        ],
        rows: [
          {
            label: "log",
            items: now.log[i].map(({ term, value }, index) => ({
              text: `${index + 1}. ${nameOf(value)} of term ${term}`,
              state: index < now.commitIndex[i] ? "committed" : "on disk",
            })),
          },
        ],
      })),
    finding({ property, now }) {
      if (property === "NoLogDivergence")
        return { sentence: "Two servers have committed different entries at the same index" };
      const leaders = all.filter((i) => now.state[i] === "Leader");
      const term = (i: Server): number => now.currentTerm[i];
      if (property === "LeaderHasAllAckedValues") {
        const newestFirst = leaders.toSorted((a, b) => term(b) - term(a));
        const marked = newestFirst.slice(0, 1).map(nameOf);
        return { sentence: `${marked[0]} leads without a value that was acknowledged`, marked };
      }

      // The remaining property allows only one leader in a term, so its violation has at least two rivals.
      const rivals = leaders.filter((i) => leaders.some((j) => i !== j && term(i) === term(j)));
      return {
        sentence: `${inWords(rivals.map(nameOf))} both lead term ${term(rivals[0]!)}`,
        marked: rivals.map(nameOf),
      };
    },
  };
}
