/* What elections and locks guarantee. A model and a checker give their verdicts the same name. */

/** The name of a verdict, and what it says in one sentence. */
export interface Guarantee {
  readonly name: string;
  readonly meaning: string;
}

export const oneLeader: Guarantee = {
  name: "OneLeader",
  meaning: "Two clients lead at once only if the session of one has ended, and it cannot know that yet.",
};

export const exclusion: Guarantee = {
  name: "Exclusion",
  meaning: "While one client holds the lock for writing, no other client with a live session holds it.",
};

export const noHerd: Guarantee = {
  name: "NoHerd",
  meaning:
    "When a client leaves, at most one client is woken, except that a writer may wake several readers.",
};

export const fencing: Guarantee = {
  name: "Fencing",
  meaning: "The guarded resource refuses a former leader's write after its successor has written.",
};

/** Only models check it. Without it, a client that gives up would count as having had its turn. */
export const nobodyGivesUp: Guarantee = {
  name: "NobodyGivesUp",
  meaning: "A client takes part from its user's request until its user ends that, or its session expires.",
};

/** Freedom from deadlock, and freedom from starvation. */
export interface TurnGuarantees {
  readonly somebody: Guarantee;
  readonly everybody: Guarantee;
}

export const electionTurns: TurnGuarantees = {
  somebody: {
    name: "SomebodyWillLead",
    meaning: "After the last failure, some candidate can still become the leader.",
  },
  everybody: {
    name: "EveryCandidateLeads",
    meaning: "Every candidate eventually leads, unless its session expires.",
  },
};

export const lockTurns: TurnGuarantees = {
  somebody: {
    name: "SomebodyWillHold",
    meaning: "After the last failure, some waiting client can still get the lock.",
  },
  everybody: {
    name: "WhoWaitsHolds",
    meaning: "Every client that waits for the lock gets it, unless its session expires.",
  },
};
