import type { Finding } from "../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { warningKinds } from "../server-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import type { GivenServer } from "./server.ts";
import { serverCoverage, undecidedOn, verdictFromFindings, violationOn } from "./verdicts.ts";
import { bestFirst, explanationFor } from "./warnings.ts";

/*
 * Decides whether each server serves clients. The evidence is its *status*, in which it reports its own role,
 * and the last state in its text log. A server that `joins` is electing or synchronizing. Every healthy
 * server passes through that state, so it is a violation only if it lasts too long or keeps failing.
 */

/** An election takes seconds, and the synchronization of a large tree some minutes. */
const joining = { failuresMax: 3, msMax: 300_000 };

/** True if its status or the end of its log shows that it serves. */
export function isServing(server: GivenServer): boolean {
  const { log, status } = server;
  if (status?.role !== undefined) return status.role !== "none";
  const lastState = log?.facts?.last.state;
  if (log === undefined || lastState !== "joins") return lastState === "serves";
  // An idle follower of 3.4 logs nothing after its synchronization, so it seems to be joining forever.
  const mayRun34 = log.releases.at(-1)?.startsWith("3.4.") ?? true;
  return mayRun34 && hasFoundLeader(server);
}

/** True if a synchronization has begun since the server last looked for a leader. */
function hasFoundLeader({ log }: GivenServer): boolean {
  const last = log?.events.findLast(({ kind }) =>
    ["looks for a leader", "DIFF", "SNAP", "TRUNC"].includes(kind),
  );
  return last !== undefined && last.kind !== "looks for a leader";
}

/**
 * Checks that every server serves. `isOfRun` is true if faults were injected. The logs may then end in the
 * middle of a fault, so undecided findings are left out.
 */
export function checkServes(servers: readonly GivenServer[], isOfRun: boolean): Verdict {
  const serving = servers.filter(isServing);
  const absent = servers.filter((server) => !isServing(server));
  // A server that knows why it is away comes before one that only misses its peers. Later kinds of warning
  // say more, and a server without an explanation comes last.
  const rankOfExplanation = (server: GivenServer): number => {
    const explanation = explanationFor(server, servers);
    return explanation === undefined ? -1 : warningKinds.indexOf(explanation.kind);
  };
  const findings = bestFirst(absent, (server) => [rankOfExplanation(server)])
    .flatMap((server) => whyNotServing(server, servers) ?? [])
    .filter(({ severity }) => !isOfRun || severity === "violation");
  return verdictFromFindings({
    name: "serves",
    meaning: "Every server serves at the end of its log.",
    findings,
    coverage: serverCoverage(serving.length + findings.length, servers),
    detailIfHolds: `${namesOf(serving)} served when last seen`,
  });
}

/**
 * The finding for a server that shows no sign of serving. The first case that fits decides, so a finding has
 * the most specific reason:
 *
 *     its log ends with a failure                       violation
 *     it joins, but fails too often or takes too long   violation
 *     it joins, repeats an error, and nobody serves     violation
 *     its status says that it does not serve            violation
 *     there is no log                                   no finding
 *     its log shows no state, and another one serves    no finding
 *     otherwise                                         undecided
 */
function whyNotServing(givenServer: GivenServer, allServers: readonly GivenServer[]): Finding | undefined {
  const { name: server, log, status } = givenServer;
  const { last, failedJoins = 0, lastTimeMs = 0 } = log?.facts ?? {};
  // The warning that best explains the absence. It may be in the log of another server, such as the leader.
  const explanation = explanationFor(givenServer, allServers);
  const loggedBy = explanation?.server === server ? undefined : explanation?.server;
  const details = { server, reason: explanation?.quote ?? last?.reason, loggedBy };
  const kind = "not-serving";
  if (last?.state === "has failed") return violationOn([givenServer], { kind: "server-down", details });

  if (last?.state === "joins") {
    // If the log has no times, this is 0.
    const forMs = lastTimeMs - (last.sinceMs ?? lastTimeMs);
    if (failedJoins > joining.failuresMax)
      return violationOn([givenServer], { kind, details: { ...details, case: "cannot-join", failedJoins } });
    // A server that has found its leader may still be loading a large tree, so the time alone proves nothing.
    if (forMs > joining.msMax && !hasFoundLeader(givenServer))
      return violationOn([givenServer], { kind, details: { ...details, case: "without-leader", forMs } });
    // An error that we have no rule for counts only if it keeps recurring while the whole ensemble is down.
    const repeatsQuorumError =
      explanation?.kind === "unusual" && explanation.isOfQuorum && explanation.count > joining.failuresMax;
    if (repeatsQuorumError && !allServers.some(isServing))
      return violationOn([givenServer], { kind, details });
  }

  if (status?.role === "none") return violationOn([givenServer], { kind, details });
  if (last === undefined) return undefined;
  if (last.state === "unknown" && allServers.some(isServing)) return undefined;
  return undecidedOn([server], { kind, details: { ...details, case: "no-sign-of-service" } });
}
