export const recipeTolerances = {
  "overlaps with a zombie": {
    checks: "OneLeader Exclusion mutual-exclusion guard-readers",
    reason: "A client cannot know at once that its session has expired.",
    bound:
      "The history must show that the session ended before the overlap. Our clients must step down when they learn of it. A program gets 1.25 timeouts, unless it relies on fencing and has the lower token. In a system without sessions, nobody may take over in the first quarter of a timeout, and the 1.25 timeouts count from the first takeover.",
    isExcuse: false,
    tests: [
      "checkers/histories/recipes/session-ends.test.ts",
      "lead2 second5 resign1",
      "lead2 second6 resign1",
    ],
    inPieces: [
      "checkers/histories/recipes/holders.test.ts",
      "many short takeovers do not hide a holder that stays",
    ],
  },
  "overlaps with fencing tokens": {
    checks: "OneLeader",
    reason: "A resource that checks tokens refuses the older of two nodes that hold one role.",
    bound:
      "The probes of both nodes must show a token. The tokens must differ, and a new one must exceed the earlier ones.",
    isExcuse: false,
    tests: ["checkers/histories/applications/probes.test.ts", "a greater token", "the same token"],
  },
  "reads that lag": {
    checks: "set-elements counter-bounds",
    reason: "Many systems promise that no acknowledged write is lost, but let a replica answer late.",
    bound: "Only before a client's final read, and only with the default `-o reads=eventual`.",
    isExcuse: false,
    tests: [
      "checkers/histories/applications/additions.test.ts",
      "a read that lags",
      "a final read that lags",
    ],
  },
  "missing members": {
    checks: "membership",
    reason: "A member goes with its session, and a history need not show that.",
    bound: "Once for each join, and only after the last response to its session.",
    isExcuse: true,
    tests: [
      "checkers/histories/recipes/edges.test.ts",
      "a member that is silent may be lost",
      "a live process that does not see its own join is no pass",
    ],
  },
  "elements of unanswered dequeues": {
    checks: "queue-elements queue-remains",
    reason: "The dequeue may have taken effect.",
    bound: "One for each.",
    isExcuse: false,
    tests: [
      "checkers/histories/recipes/testing/data-rules.ts",
      "somebody may have taken it",
      "one unanswered dequeue takes only one",
    ],
  },
  "balances with unanswered transfers": {
    checks: "final-balances",
    reason: "The transfer may have taken effect.",
    bound: "Their amounts. The sum at one zxid must be right.",
    isExcuse: false,
    tests: [
      "checkers/histories/recipes/testing/data-rules.ts",
      "all of an open one",
      "more than an open one",
    ],
  },
  "failed attempts after the faults": {
    checks: "progress EveryCandidateLeads SomebodyWillLead WhoWaitsHolds SomebodyWillHold",
    reason: "An old session or an old request can still fail.",
    bound: "A client's last 2.",
    isExcuse: false,
    tests: ["checkers/histories/recipes/rules.test.ts", "it gives up twice", "it gives up three times"],
  },
  "exits after a loss of contact": {
    checks: "exits",
    reason: "An exit is a safe way to step down.",
    bound: "From a broken connection, or half a timeout of silence, until its next successful request.",
    isExcuse: false,
    tests: [
      "checkers/histories/recipes/rules.test.ts",
      "after a loss of contact",
      "with a healthy connection",
    ],
    inPieces: "instant",
  },
  "herds of unknown changes": {
    checks: "NoHerd",
    reason: "NodeChildrenChanged does not say whether a child came or went.",
    bound:
      "Only zxids without an answered create, delete or closeSession. 10, or half of each server's departures.",
    isExcuse: true,
    tests: ["checkers/histories/recipes/turns.test.ts", "a change without a response", "a deleted child"],
  },
  "reads in flight at a takeover": {
    checks: "OneLeader",
    reason: "An application's session may have expired after it sent them.",
    bound: "Those sent before its first response from after the takeover.",
    isExcuse: false,
    tests: [
      "checkers/histories/applications/election.slow.test.ts",
      "c1 ping`",
      "a stolen lock whose owner only pings",
    ],
  },
  "creates by others than the owner": {
    checks: "guarded-writes",
    reason: "Applications set up their znodes before they elect.",
    bound: "The first create of a guarded znode, and empty persistent znodes before the session joins.",
    isExcuse: false,
    tests: [
      "checkers/histories/applications/election.slow.test.ts",
      "a stranger that creates the znode",
      "one that creates it again",
    ],
  },
} as const;
