import type { RunTolerance } from "../../../../../checkers/index.ts";
import type { ToleranceRow } from "./row.ts";

export const runTolerances: Record<RunTolerance, ToleranceRow> = {
  "late greetings": {
    checks: "follows-zab",
    reason: "A FOLLOWERINFO can arrive after its sender has moved on.",
    bound: "The connection ends before ACKEPOCH.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", '"close"', '"ACKEPOCH 0 epoch=0"'],
  },
  "SNAPs in place of a DIFF": {
    checks: "follows-zab",
    reason: "No message shows how many transactions a leader has in memory.",
    bound: "The learner lacks 490 or more, or has none of the leader's epoch.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", '"490"', '"489"'],
  },
  "truncations within a term": {
    checks: "follows-zab",
    reason: "A leader cuts off its open proposals, and sends them again.",
    bound: "The learner's next ACKEPOCH must show all that the leader may have counted.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", '"1:2"', '"1:1"'],
  },
  "rewritten proposals": {
    checks: "follows-zab",
    reason: "A server rewrites a failed multi, and a later leader serializes again.",
    bound: "In a synchronization, for a multi or an earlier epoch. Session, cxid and type must agree.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", "op=14", "op=5"],
  },
  "repeated proposals": {
    checks: "follows-zab",
    reason: "A leader of 3.4 repeats one, and a snapshot may contain open proposals.",
    bound: "The previous zxid in a synchronization, or up to the zxid of SNAP.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", '"PROPOSAL 1:2"', '"PROPOSAL 1:1"'],
  },
  "first ACKs that skip proposals": {
    checks: "follows-zab",
    reason: "Releases differ in what they acknowledge of a synchronization.",
    bound: "The proposals before UPTODATE.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", '"ACK 1:2"', '"ACK 1:3"'],
  },
  "commits by a smaller quorum": {
    checks: "follows-zab",
    reason: "The record does not show the new members.",
    bound: "One voter fewer, after the proposal of a reconfiguration.",
    tests: ["checkers/servers/conformance/unusual-orders.test.ts", "op=16", "op=5"],
  },
  "ACKs just before their sync": {
    checks: "synced-acks",
    reason: "Messages and disk events have different clocks.",
    bound: "2 ms. They count as not checked.",
    tests: ["checkers/servers/conformance/check.test.ts", '"synced log.1", 102', '"synced log.1", 103'],
    inPieces: "instant",
  },
  "kinds of operation without a response": {
    checks: "run-coverage",
    reason: "Faults can hit each of a few operations.",
    bound: "10 operations of that kind.",
    tests: ["harness/run/analysis/run-coverage.test.ts", "unansweredWrites(10)", "unansweredWrites(11)"],
  },
  "outages of more than half the run": {
    checks: "run-coverage",
    reason: "Faults can take the quorum away.",
    bound: "80 % of the run, summed over the outages of 1 s or more; or a run of less than 20 s.",
    tests: ["harness/run/analysis/run-coverage.test.ts", "outageOf(16_000", "outageOf(16_001"],
    inPieces: ["harness/clients/outages.test.ts", "single writes cut into pieces"],
  },
  "faults without effect": {
    checks: "run-coverage",
    reason: "A random fault may find no target, and a `hold` no message.",
    bound: "Each named family, each failpoint and each other step must take effect. `all` needs one fault.",
    tests: ["harness/run/analysis/run-coverage.test.ts", 'twoKills("applied")', 'twoKills("skipped")'],
  },
  "trials that missed their packet": {
    checks: "run-coverage",
    reason: "A packet that a timer or a race has caused may not come again.",
    bound: "10 % of the single faults, and 25 % of the pairs.",
    tests: ["harness/run/analysis/run-coverage.test.ts", "missing(10, 0)", "missing(11, 0)"],
  },
};
