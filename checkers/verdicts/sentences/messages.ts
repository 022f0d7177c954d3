import { serverName } from "../../../model/server-names.ts";
import type { ZabZxid } from "../../../model/zab/index.ts";
import { type Sentences, seconds } from "./words.ts";

/** The server at fault, and the time of the message since the run's start. */
type Sent = { server: number; timeMs: number };

type OtherEpoch = { sender: Sent; accepted: number; known: number };

/** The details of findings about the messages between the servers. */
export interface MessageDetails {
  "unsynced-ack": { sender: Sent; zxid: ZabZxid };
  "commit-out-of-order": { sender: Sent; zxid: ZabZxid; first?: ZabZxid | undefined };
  "ack-out-of-order": { sender: Sent; zxid: ZabZxid; next?: ZabZxid | undefined };
  "sync-keeps-transactions": { sender: Sent; zxid: ZabZxid; learner: number; mode: string };
  "omits-commit": { sender: Sent; zxid: ZabZxid; learner: number };
  "gives-unknown": { sender: Sent; zxid: ZabZxid; learner: number };
  "sync-omits-transactions": { sender: Sent; zxid: ZabZxid; learner: number; mode: string };
  "impossible-message": { sender: Sent; action: string; parameters: readonly number[] };
  "observer-in-quorum": { sender: Sent; epoch: number; observer: number };
  "malformed-epoch": { sender: Sent; type: string; zxid: ZabZxid };
  "accepted-epoch-forgotten": OtherEpoch;
  "accepted-epoch-proposed": { sender: Sent; epoch: number; known: number };
  "accepted-epoch-invented": OtherEpoch;
  "wrong-new-epoch": { sender: Sent; epoch: number; expected: number };
  "history-changed": { sender: Sent; zxid: ZabZxid; known: ZabZxid };
  "wrong-leader-epoch": { sender: Sent; epoch: number; proposed: number };
  "newleader-before-sync": { sender: Sent; learner: number };
  "ack-before-uptodate": { sender: Sent };
  "ack-before-newleader": { sender: Sent; zxid: ZabZxid };
  "acknowledges-unknown": { sender: Sent; zxid: ZabZxid; last: ZabZxid };
  "commit-without-quorum": { sender: Sent; zxid: ZabZxid };
  "conflicting-proposals": { sender: Sent; zxid: ZabZxid; learner: number; other: number; field: string };
  "commit-truncated": { sender: Sent; zxid: ZabZxid; learner: number; kept: ZabZxid };
  "counted-ack-truncated": { sender: Sent; zxid: ZabZxid; learner: number; kept: ZabZxid };
  "handshake-out-of-order": { sender: Sent; type: string; to: number };
  "invariant-broken": { sender: Sent; invariant: string };
  "wrong-sync-mode": {
    sender: Sent;
    learner: number;
    mode: string;
    zxid: ZabZxid;
    peerLastZxid: ZabZxid;
    expected: string;
  };
  "wrong-current-epoch": { sender: Sent; epoch: number; expected: number };
  "phase-without-quorum": { sender: Sent; type: string; learner: number };
}

/** Their sentences. */
export const messageSentences: Sentences<MessageDetails> = {
  "unsynced-ack": ({ sender, zxid }) => `${who(sender)} acknowledges ${show(zxid)}, which it has not synced`,
  "commit-out-of-order": ({ sender, zxid, first }) =>
    `${who(sender)} sends the COMMIT of ${show(zxid)}, but on that connection ` +
    (first === undefined ? "no PROPOSAL awaits one" : `the PROPOSAL of ${show(first)} awaits the next one`),
  "ack-out-of-order": ({ sender, zxid, next }) =>
    `${who(sender)} acknowledges ${show(zxid)}, where ${next === undefined ? "nothing" : show(next)} is next`,
  "sync-keeps-transactions": ({ sender, zxid, learner, mode }) =>
    `${who(sender)} leaves ${show(zxid)} in the history of ${serverName(learner)} by ${mode}; its own history lacks it`,
  "omits-commit": ({ sender, zxid, learner }) =>
    `${who(sender)} synchronizes ${serverName(learner)} without the COMMIT of ${show(zxid)}`,
  "gives-unknown": ({ sender, zxid, learner }) =>
    `${who(sender)} gives ${show(zxid)} to ${serverName(learner)}; its own history lacks it`,
  "sync-omits-transactions": ({ sender, zxid, learner, mode }) =>
    `${who(sender)} synchronizes ${serverName(learner)} by ${mode} without ${show(zxid)}, which is in its own history`,
  "impossible-message": ({ sender, action, parameters }) =>
    `${who(sender)} does ${action}(${parameters.map(serverName).join(", ")}), which is not possible here`,
  "observer-in-quorum": ({ sender, epoch, observer }) =>
    `${who(sender)} proposes epoch ${epoch} to the observer ${serverName(observer)} before a quorum of voters has connected`,
  "malformed-epoch": ({ sender, type, zxid }) =>
    `${who(sender)} sends ${type} with ${show(zxid)}, which is not an epoch`,
  "accepted-epoch-forgotten": otherEpoch,
  "accepted-epoch-proposed": ({ sender, epoch, known }) =>
    `${who(sender)} proposes epoch ${epoch}; according to its own messages it has already accepted ${known}`,
  "accepted-epoch-invented": otherEpoch,
  "wrong-new-epoch": ({ sender, epoch, expected }) =>
    `${who(sender)} proposes epoch ${epoch}; the epochs that it heard of lead to ${expected}`,
  "history-changed": ({ sender, zxid, known }) =>
    `${who(sender)} says that its history ends with ${show(zxid)}; according to its own messages it ends with ${show(known)}`,
  "wrong-leader-epoch": ({ sender, epoch, proposed }) =>
    `${who(sender)} is the leader of epoch ${epoch}; it proposed epoch ${proposed}`,
  "newleader-before-sync": ({ sender, learner }) =>
    `${who(sender)} sends NEWLEADER without having synchronized ${serverName(learner)}`,
  "ack-before-uptodate": ({ sender }) => `${who(sender)} acknowledges UPTODATE, which was not sent to it`,
  "ack-before-newleader": ({ sender, zxid }) =>
    `${who(sender)} acknowledges ${show(zxid)} before the new leader, which takes it for the acknowledgement of NEWLEADER`,
  "acknowledges-unknown": ({ sender, zxid, last }) =>
    `${who(sender)} acknowledges ${show(zxid)}; its history ends with ${show(last)}`,
  "commit-without-quorum": ({ sender, zxid }) =>
    `${who(sender)} commits ${show(zxid)}, which no quorum has acknowledged`,
  "conflicting-proposals": ({ sender, zxid, learner, other, field }) =>
    `${who(sender)} proposes ${show(zxid)} to ${serverName(learner)} with another ${field} than ${serverName(other)} got for that zxid`,
  "commit-truncated": ({ sender, zxid, learner }) =>
    `${who(sender)} has made ${serverName(learner)} truncate writes up to ${show(zxid)}, although it had committed at least one of them`,
  "counted-ack-truncated": ({ sender, zxid, learner }) =>
    `${who(sender)} has made ${serverName(learner)} truncate ${show(zxid)}, although it kept that server's acknowledgement of it`,
  "handshake-out-of-order": ({ sender, type, to }) =>
    `${who(sender)} sends ${type} to ${serverName(to)} at the wrong point of their handshake`,
  "invariant-broken": ({ sender, invariant }) =>
    `${who(sender)} breaks the invariant ${invariant} of the model`,
  "wrong-sync-mode": ({ sender, learner, mode, zxid, peerLastZxid, expected }) =>
    `${who(sender)} sends ${mode} ${show(zxid)} to ${serverName(learner)}, whose log ends with ${show(peerLastZxid)}; ` +
    `the model of its release sends ${expected === mode ? "another zxid" : expected}`,
  "wrong-current-epoch": ({ sender, epoch, expected }) =>
    `${who(sender)} acknowledges with epoch ${epoch}; according to its own messages that must be ${expected}`,
  "phase-without-quorum": ({ sender, type, learner }) =>
    `${who(sender)} sends ${type} to ${serverName(learner)} without a quorum`,
};

function who({ server, timeMs }: Sent): string {
  return `At ${seconds(timeMs)}, ${serverName(server)}`;
}

function otherEpoch({ sender, accepted, known }: OtherEpoch): string {
  return `${who(sender)} says that it has accepted epoch ${accepted}; according to its own messages it has accepted ${known}`;
}

/** Every check loads this file, so it imports only types from the model. */
function show(zxid: ZabZxid): string {
  return zxid.join(":");
}
