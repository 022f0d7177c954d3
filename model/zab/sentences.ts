/*
 * Puts a counterexample of the ZAB model into words: each step (`describeStep`), and what is wrong at the end
 * (`describeHarm`). A transaction is shown as epoch:counter.
 *
 * The sentences come from the difference between the states before and after a step. So they stay true for a
 * *variant*, which is ZAB with a deliberate change, even if its step does something else than its name says.
 */
import { inWords } from "../plural.ts";
import {
  nameOf,
  showPlainly,
  type Breach,
  type BreachDescription,
  type Server,
  type Taken,
} from "../specification/index.ts";
import type { WithClient } from "./client-history.ts";
import { describeLastRead, describeWrongRead } from "./client-sentences.ts";
import { afterFork, contains, rivalOf, serversOf } from "./properties.ts";
import { offeredLog } from "./protocol/failures.ts";
import {
  commonLength,
  isSameTransaction,
  isSameZxid,
  showZxid,
  type Log,
  type Transaction,
} from "./protocol/log.ts";
import { deliveredBy, type ToFollower, type ToLeader, type Zab } from "./protocol/state.ts";

/** What a step did, for readers who do not know ZAB. */
export function describeStep(before: Zab, after: Zab, taken: Taken): string {
  const servers = serversOf(before);
  const actor = taken.parameters[0] as Server;
  const newlyLooking = servers.filter(
    (each) => each !== actor && before.leader[each] !== null && after.leader[each] === null,
  );
  const sentences = [
    describeActor(before, after, taken),
    ...servers.map((leader) => describeTermChange(before, after, leader)),
    ...describeDeliveries(before, after),
    newlyLooking.length === 0 ? undefined : `${withVerb(newlyLooking, "look")} for a leader again`,
  ].filter((sentence) => sentence !== undefined);
  return sentences.length === 0
    ? `${nameOf(actor)} has nothing to do for this message.`
    : `${sentences.join(". ")}.`;
}

/** What the server that takes the step does to its connection and its disk. */
function describeActor(before: Zab, after: Zab, { action, parameters }: Taken): string | undefined {
  const [actor, other] = parameters as readonly [Server, Server];
  const name = nameOf(actor);
  const diskClause = inWords(diskChanges(before, after, actor));
  switch (action) {
    case "Follow":
      return `${name} follows ${nameOf(other)}`;
    case "AcceptEpoch":
      return `${name} ${responseToEpoch(before, after, actor)}`;
    case "AcceptHistory":
      return `${name} ${diskClause || "changes nothing"}; its log is ${showLog(after.log[actor])}`;
    case "AcceptProposal":
      return `${name} ${diskClause || "logs nothing"}`;
    case "Crash":
      return diskClause === "" ? `${name} crashes and restarts` : `${name} crashes, and ${diskClause}`;
    case "CrashInSync":
      return `${name} ${diskClause || "writes nothing"}, and crashes before it has finished its synchronization`;
    case "StayDown":
      return `${name} goes down, and never returns`;
    case "DropFollower":
      return `${name} gives up on ${nameOf(other)} after a timeout`;
    case "LoseFollower":
      return `${name} notices that ${nameOf(other)} is gone`;
    case "LoseLeader":
      return `${name} notices that its leader is gone`;
    case "StepDown":
      return `${name} has no quorum, and steps down`;
    case "Read":
    case "SyncAndRead": {
      const seen = describeLastRead((after as WithClient).history);
      return `A client ${action === "Read" ? "reads" : "syncs and reads"} at ${name}, and sees ${seen}`;
    }
    case "Propose":
      return (other ?? actor) === actor ? undefined : `${nameOf(other)} forwards a request`;
    case "StartServing":
    case "Deliver":
      // `describeTermChange` and `describeDeliveries` cover these.
      return undefined;
    default: {
      // In the remaining steps, a leader counts a message of a follower.
      const sender = other === actor ? "itself" : nameOf(other);
      // A variant may take the step without a message.
      const [message] = before.toLeader[actor][other];
      return message && `${name} gets ${describeMessage(message)} from ${sender}`;
    }
  }
}

function responseToEpoch(before: Zab, after: Zab, follower: Server): string {
  const old = before.acceptedEpoch[follower];
  const epoch = after.acceptedEpoch[follower];
  if (after.leader[follower] === null) return `refuses, because it has accepted epoch ${old}`;
  if (epoch < old) return `goes back from epoch ${old} to epoch ${epoch}`;
  return `accepts epoch ${epoch}${epoch === old ? " again" : ""}; its log is ${showLog(after.log[follower])}`;
}

function diskChanges(before: Zab, after: Zab, server: Server): readonly string[] {
  const old = before.log[server];
  const log = after.log[server];
  const dropped = [...old].filter((each) => !contains(log, each));
  const logged = [...log].filter((each) => !contains(old, each));
  const changes: string[] = [];
  if (dropped.length > 0) changes.push(`drops ${showTransactions(after, dropped)}`);
  if (logged.length > 0) {
    // The old log is all there, but is no longer a prefix. Only a faulty variant does that.
    const isPrepended = dropped.length === 0 && commonLength(old, log) < old.length;
    changes.push(`logs ${showTransactions(after, logged)}${isPrepended ? ` before ${showLog(old)}` : ""}`);
  }
  const copies = (some: Log, each: Transaction): number =>
    [...some].filter((other) => isSameTransaction(other, each)).length;
  const repeated = [...old].filter((each) => copies(log, each) > copies(old, each));
  if (repeated.length > 0) changes.push(`logs ${showTransactions(after, repeated)} again`);
  if (after.currentEpoch[server] !== before.currentEpoch[server])
    changes.push(`enters epoch ${after.currentEpoch[server]}`);
  if (after.acceptedEpoch[server] < before.acceptedEpoch[server])
    changes.push(`forgets that it has accepted epoch ${before.acceptedEpoch[server]}`);
  return changes;
}

/**
 * What a leader has proposed or committed, or the phase that it has reached; undefined if nothing. A phase is
 * named by what the leader awaits: CEPOCH (the followers' epochs), ACK-E (their logs), ACK-LD (their consent
 * to its history), and at last ACK, in the broadcast.
 */
function describeTermChange(before: Zab, after: Zab, leader: Server): string | undefined {
  const old = before.term[leader];
  const term = after.term[leader];
  const name = nameOf(leader);
  if (old?.awaits === "ACK" && term?.awaits === "ACK") {
    if (term.committed.length > old.committed.length)
      return `${name} commits ${showTransactions(after, [term.committed.at(-1)!])}`;
    // `open` has the uncommitted proposals. Nothing was committed, so it can only have grown.
    if (term.open.length === old.open.length) return undefined;
    const { zxid, value } = term.open.at(-1)!.transaction;
    return `A client writes w${value}, and ${name} proposes it as ${showZxid(zxid)}`;
  }
  if (term === null || term.awaits === old?.awaits || term.awaits === "CEPOCH") return undefined;
  if (term.awaits === "ACK-E")
    return `${name} counts a quorum, and proposes epoch ${after.acceptedEpoch[leader]}`;
  if (term.awaits === "ACK-LD") return `${name} picks the history ${showLog(term.initial)}`;
  return `${name} is established`;
}

/** Servers that do the same share a sentence. */
function describeDeliveries(before: Zab, after: Zab): readonly string[] {
  const serversByDelivery = new Map<string, readonly Server[]>();
  for (const server of serversOf(after)) {
    if (after.delivered[server] === null || after.delivered[server] === before.delivered[server]) continue;
    const newlyDelivered = [...deliveredBy(after, server)].slice(before.delivered[server] ?? 0);
    const delivery = showTransactions(after, newlyDelivered);
    serversByDelivery.set(delivery, [...(serversByDelivery.get(delivery) ?? []), server]);
  }
  // The text is empty for a server that begins to serve and has nothing to deliver.
  return [...serversByDelivery].map(([delivery, servers]) =>
    delivery === "" ? `${withVerb(servers, "serve")} clients` : `${withVerb(servers, "deliver")} ${delivery}`,
  );
}

/** The harm at the end of a counterexample. */
export function describeHarm(breach: Breach<Zab>): BreachDescription | undefined {
  const { property, parameters, now: zab } = breach;
  if (property === "QuorumRecovers") return { sentence: "No quorum can ever serve clients" };
  const [server] = parameters as readonly (Server | undefined)[];
  if (server === undefined) return describeWrongRead(breach);
  const delivered = deliveredBy(zab, server);
  const show = (transactions: Log): string => showTransactions(zab, transactions);
  const harm = (rest: string, about: Iterable<Transaction> = []): BreachDescription => ({
    sentence: `${nameOf(server)} ${rest}`,
    marked: [nameOf(server), ...Array.from(about, ({ zxid }) => showZxid(zxid))],
  });
  switch (property) {
    case "Integrity": {
      const invented = [...delivered].filter((each) => !contains(zab.everProposed, each));
      return harm(`delivers ${show(invented)}, which no leader has proposed`, invented);
    }
    case "TotalOrder":
    case "Agreement": {
      const divergent = afterFork(delivered, zab.everDelivered);
      const earlier = afterFork(zab.everDelivered, delivered);
      return harm(`delivers ${show(divergent)} where ${show(earlier)} had been delivered: two orders`, [
        ...divergent,
        ...earlier,
      ]);
    }
    case "LocalPrimaryOrder":
    case "GlobalPrimaryOrder":
      return harm(
        `delivers ${showLog(delivered)}, but the proposals were ${showLog(zab.everProposed)}`,
        delivered,
      );
    case "PrimaryIntegrity": {
      const lost = [...zab.everDelivered].filter((each) => !contains(delivered, each));
      return harm(describeLoss(lost, breach, server), lost);
    }
    case "Durability": {
      const missing = afterFork(zab.everDelivered, zab.log[server]);
      return harm(
        `lacks ${show(missing)}, which clients have seen, and a quorum could pick its history`,
        missing,
      );
    }
    case "OneLeaderPerEpoch": {
      const marked = [nameOf(zab.leader[server]!), nameOf(rivalOf(zab, server)!)];
      return { sentence: `${inWords(marked)} both lead epoch ${zab.currentEpoch[server]}`, marked };
    }
    case "StableLeader":
      return harm(`accepts epoch ${zab.acceptedEpoch[server]}, although nothing has failed`);
    case "FollowerServes":
      return harm("is part of a quorum, but never serves clients");
    case "RequestCommits": {
      const waiting = afterFork(offeredLog(zab, server), delivered);
      return harm(`is part of a quorum, but never delivers ${show(waiting)}`, waiting);
    }
    default:
      return undefined;
  }
}

/** A leader lacks these writes. They are lost, unless a later epoch is the first to deliver them. */
function describeLoss(
  missing: readonly Transaction[],
  { before, now: zab }: Breach<Zab>,
  leader: Server,
): string {
  const epoch = zab.currentEpoch[leader];
  const later = serversOf(zab).filter((each) => zab.currentEpoch[each] > epoch);
  const hasComeBack = missing.every(
    (write) =>
      !contains(before.everDelivered, write) && later.some((each) => contains(deliveredBy(zab, each), write)),
  );
  const writes = showTransactions(zab, missing);
  if (missing.every((write) => contains(zab.log[leader], write)))
    return `serves in epoch ${epoch} before it has delivered ${writes}, which clients have seen`;
  return hasComeBack
    ? `has begun epoch ${epoch} without ${writes}, but a later epoch delivers it: a dropped write has come back`
    : `leads without ${writes}, which clients have seen: a lost write`;
}

/** A message in a few words: "NEWLEADER [1:1 2:1]". */
export function describeMessage(message: ToFollower | ToLeader): string {
  switch (message.type) {
    case "CEPOCH":
    case "NEWEPOCH":
      return `${message.type} ${message.epoch}`;
    case "ACK-E":
      return `ACK-E ${message.promise === null ? "without a promise" : showLog(message.promise.log)}`;
    case "NEWLEADER":
      return `NEWLEADER ${showLog(message.history)}`;
    case "ACK-LD":
    case "COMMIT-LD":
      return message.type;
    case "PROPOSE":
      return `PROPOSE ${showZxid(message.transaction.zxid)}`;
    case "ACK":
    case "COMMIT":
      return `${message.type} ${showZxid(message.zxid)}`;
    default:
      // A variant may send messages of its own.
      return showPlainly(message);
  }
}

/**
 * The value of a transaction, if its zxid does not identify it. That happens only in faulty variants, where a
 * follower corrupts a value, or two leaders use the same zxid.
 */
export function distinguishingValue(zab: Zab, transaction: Transaction): string | undefined {
  if (!contains(zab.everProposed, transaction)) return "garbage";
  const namesakes = [...zab.everProposed].filter(({ zxid }) => isSameZxid(zxid, transaction.zxid));
  return namesakes.length > 1 ? `w${transaction.value}` : undefined;
}

function showTransactions(zab: Zab, transactions: Log): string {
  const texts = Array.from(transactions, (each) => {
    const value = distinguishingValue(zab, each);
    return value === undefined ? showZxid(each.zxid) : `${showZxid(each.zxid)} (${value})`;
  });
  return inWords(texts);
}

function showLog(log: Log): string {
  return `[${Array.from(log, ({ zxid }) => showZxid(zxid)).join(" ")}]`;
}

/** "s1 serves", "s1 and s2 serve" */
function withVerb(servers: readonly Server[], verb: string): string {
  return `${inWords(servers.map(nameOf))} ${verb}${servers.length === 1 ? "s" : ""}`;
}
