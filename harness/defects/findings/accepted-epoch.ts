import type { DefectFinding } from "../../../results/index.ts";

export const acceptedEpoch: DefectFinding = {
  id: "accepted-epoch",
  title: "A server that has accepted a newer epoch cannot join the ensemble",
  narrative: [
    "L is elected, and accepts epoch 2. It dies before another server has accepted that epoch.",
    "L starts, is elected again, and accepts epoch 3. It dies at the same point.",
    "A and B elect B. Neither has heard of these epochs, so B leads epoch 2.",
    "L starts, and connects to B. B tells it the epoch 2.",
    "L refuses, because it has accepted epoch 3. It looks for a leader, finds B, and refuses again.",
    "The ensemble runs with one server less until there is another election.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "getEpochToPropose",
      release: "3.9.5",
      line: 1465,
      says: "An established leader ignores the epoch that a follower has accepted.",
    },
    {
      file: "server/quorum/Learner",
      method: "registerWithLeader",
      release: "3.9.5",
      line: 522,
      says: "The follower can only give up.",
    },
  ],
  fix: "A leader that hears of a newer accepted epoch must end its term, so that the next epoch is newer than all.",
  likelihood:
    "Rare. Two elections in a row must fail between the leader's acceptance and its follower's. A leader that crashes in a loop can do that.",
  related: "ZOOKEEPER-2307 is about a server whose own two epochs disagree.",
};
