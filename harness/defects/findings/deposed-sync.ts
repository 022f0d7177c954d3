import type { DefectFinding } from "../../../results/index.ts";

export const deposedSync: DefectFinding = {
  id: "deposed-sync",
  title: "A leader that shuts down sends a learner commits that no quorum has acknowledged",
  narrative: [
    "The leader logs a proposal that no follower acknowledges, and loses its quorum.",
    "A learner has just connected again. Its LearnerHandler has not chosen a synchronization yet.",
    "The leader shuts its server down, which applies the rest of its log and adds it to the committed log.",
    "The LearnerHandler still runs. It sends a DIFF with that proposal and its COMMIT.",
    "The learner gets no UPTODATE, so it serves no client in this term. We have seen no harm to a client.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "shutdown",
      release: "3.9.5",
      line: 882,
      says: "It shuts the server down first, and its LearnerHandlers afterwards.",
    },
    {
      file: "server/ZooKeeperServer",
      method: "shutdown",
      release: "3.9.5",
      line: 936,
      says: "It applies every logged transaction, whether or not it was committed.",
    },
  ],
  fix: "Leader.shutdown must end its LearnerHandlers before it shuts the server down, and refuse new ones.",
  likelihood:
    "The learner must be in its handshake while the leader shuts down. That took 0.1 s in the nightly run that met it.",
};
