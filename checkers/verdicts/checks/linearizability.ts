export const linearizabilityChecks = {
  linearizable: {
    meaning:
      "The history is linearizable: some order of the operations explains all responses, and respects real time.",
    source: "linearizability",
    evidence: "any history, and its type (`--as`)",
    cover: "a response that depends on the state, of an object that two processes use",
    advice: "check --as",
  },
  "writes-by-search": {
    meaning: "Some order of the writes to each znode explains all their responses and the final reads.",
    source: "linearizability",
    evidence: "the workload `register`, `compare-and-set` or `set`",
    cover: "two writes to one znode, besides its creation",
  },
  "cas-by-search": {
    meaning: "Some order of the compare-and-sets explains all their responses and the final reads.",
    source: "linearizability",
    evidence: "the workload `register`, `compare-and-set` or `set`",
    cover: "a second compare-and-set on one znode",
  },
  "set-by-search": {
    meaning: "Some order of the additions and removals explains all their responses and the final reads.",
    source: "linearizability",
    evidence: "the workload `register`, `compare-and-set` or `set`",
    cover: "a second addition or removal",
  },
  "current-reads": {
    meaning: "A read shows every write that ended before the read began.",
    source: "linearizability",
    evidence: "a program's reads and writes of a register or a set",
    cover: "a read after an acknowledged write",
  },
  "set-elements": {
    meaning: "A set keeps every acknowledged element, and has none that nobody added.",
    source: "zabcheck",
    evidence: "the workload `set` with a program",
    cover: "a final read after an acknowledged addition",
  },
  "counter-bounds": {
    meaning: "A counter keeps every acknowledged addition, and counts none twice.",
    source: "zabcheck",
    evidence: "the workload `counter`",
    cover: "a final read after an acknowledged addition",
  },
  "list-order": {
    meaning: "All clients see the appends to a list in the same order.",
    source: "linearizability",
    evidence: "the workload `append-list`",
    cover: "a read of a list with two elements",
  },
  "list-nothing-lost": {
    meaning: "Every element whose append was acknowledged stays in its list.",
    source: "linearizability",
    evidence: "the workload `append-list`",
    cover: "a final read of a list with an acknowledged element",
  },
} as const;
