import { inWords } from "../plural.ts";
import { nameOf, type FiniteSet, type Server, type Source, type Taken } from "../specification/index.ts";
import { javaSource, tlaSource, zabPaper } from "../zookeeper-sources.ts";
import { sids, type Read } from "./state.ts";

/** What a step does, in one sentence for readers who do not know Zab. */
export function explanation(before: Read, after: Read, { action, parameters }: Taken): string | undefined {
  const [i, j] = parameters as readonly [Server, Server];
  const [one, other] = [nameOf(i), j === undefined ? "" : nameOf(j)];
  const isNow = (phase: string): boolean => before.zabState[i] !== phase && after.zabState[i] === phase;
  switch (action) {
    case "UpdateLeader":
      return `The election chooses ${one}, which begins to lead. It is not established yet: it needs a quorum.`;
    case "FollowLeader":
      return after.role[i] === "LEADING"
        ? `${one} hears that it was elected, and begins to lead.`
        : `${one} hears that ${nameOf(before.leaderOracle!)} was elected, and follows.`;
    case "Timeout":
      return `${one} and its follower ${other} lose their connection.`;
    case "Restart":
      return `${one} crashes and starts again with what is on its disk.`;
    case "ConnectAndFollowerSendCEPOCH":
      return `${other} tells ${one} its accepted epoch: ${before.acceptedEpoch[j]}.`;
    case "LeaderProcessCEPOCH":
      return after.acceptedEpoch[i] === before.acceptedEpoch[i]
        ? `${one} hears from ${other}.`
        : `${one} has heard from ${among(sids(after.cepochRecv[i]), after)}: enough for a quorum. It proposes epoch ${after.acceptedEpoch[i]}.`;
    case "FollowerProcessNEWEPOCH":
      return after.role[i] === "FOLLOWING"
        ? `${one} accepts epoch ${after.acceptedEpoch[i]}, promises to follow no older one, and sends its history.`
        : `${one} has accepted a newer epoch, and leaves ${other}.`;
    case "LeaderProcessACKEPOCH":
      return isNow("SYNCHRONIZATION")
        ? `${one} has promises from ${among(sids(after.ackeRecv[i]), after)}: a quorum. Now it leads epoch ${after.currentEpoch[i]}.`
        : `${one} gets the promise and the history of ${other}.`;
    case "FollowerProcessNEWLEADER":
      return after.role[i] === "FOLLOWING"
        ? `${one} replaces its history by that of its leader ${other}.`
        : `${one} has accepted another epoch, and leaves ${other}.`;
    case "LeaderProcessACKLD":
      return isNow("BROADCAST")
        ? `${among(sids(after.ackldRecv[i]), after)} have the leader's history: enough for a quorum. ${one} commits it and begins to serve clients.`
        : `${one} hears that ${other} has its history.`;
    case "FollowerProcessCOMMITLD":
      return `${one} commits the history of its leader and begins to serve clients.`;
    case "LeaderProcessRequest":
      return `A client writes, and ${one} adds the transaction to its history.`;
    case "LeaderBroadcastPROPOSE":
      return `${one} proposes its next transaction to its followers.`;
    case "FollowerProcessPROPOSE":
      return `${one} adds the proposed transaction to its history and acknowledges it.`;
    case "LeaderProcessACK":
      return after.lastCommitted[i].index > before.lastCommitted[i].index
        ? `With the acknowledgement of ${other}, a quorum has the transaction: ${one} commits it.`
        : `${one} counts the acknowledgement of ${other}.`;
    case "FollowerProcessCOMMIT":
      return `${one} commits the transaction, because its leader has.`;
    default:
      return undefined;
  }
}

/** "s1 and s2 (2 of 4 servers)" */
function among(some: FiniteSet<Server>, { role }: Read): string {
  const names = [...some].map(nameOf);
  return `${inWords(names)} (${names.length} of ${Object.keys(role).length} servers)`;
}

const { discovery, synchronization, broadcast } = zabPaper;
const tla = (line: number): Source => tlaSource("protocol-spec/Zab.tla", line);

/** Where each action appears in the paper, in the published specification, and in ZooKeeper. */
export const sources: { readonly [action: string]: readonly Source[] } = {
  UpdateLeader: [tla(395), javaSource("quorum/FastLeaderElection.lookForLeader", 913)],
  FollowLeader: [tla(404), javaSource("quorum/FastLeaderElection.lookForLeader", 913)],
  Timeout: [tla(427)],
  Restart: [tla(443)],
  ConnectAndFollowerSendCEPOCH: [discovery, tla(475), javaSource("quorum/Learner.registerWithLeader", 486)],
  LeaderProcessCEPOCH: [discovery, tla(511), javaSource("quorum/Leader.getEpochToPropose", 1462)],
  FollowerProcessNEWEPOCH: [discovery, tla(553), javaSource("quorum/Learner.registerWithLeader", 486)],
  LeaderProcessACKEPOCH: [discovery, tla(653), javaSource("quorum/Leader.waitForEpochAck", 1508)],
  FollowerProcessNEWLEADER: [synchronization, tla(718), javaSource("quorum/Learner.syncWithLeader", 570)],
  LeaderProcessACKLD: [synchronization, tla(787), javaSource("quorum/Leader.waitForNewLeaderAck", 1613)],
  FollowerProcessCOMMITLD: [synchronization, tla(855), javaSource("quorum/Learner.syncWithLeader", 570)],
  LeaderProcessRequest: [broadcast, tla(886), javaSource("quorum/Leader.propose", 1288)],
  LeaderBroadcastPROPOSE: [broadcast, tla(905), javaSource("quorum/Leader.propose", 1288)],
  FollowerProcessPROPOSE: [broadcast, tla(937), javaSource("quorum/Follower.processPacket", 156)],
  LeaderProcessACK: [broadcast, tla(1005), javaSource("quorum/Leader.processAck", 1047)],
  FollowerProcessCOMMIT: [broadcast, tla(1049), javaSource("quorum/Follower.processPacket", 156)],
  FilterNonexistentMessage: [tla(1081)],
};
