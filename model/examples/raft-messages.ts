import { canonical, type Client, type FiniteSet, type Server } from "../specification/index.ts";

/* Raft's messages and the network that carries them. Fields begin with `m`, as in the TLA+ specification. */

/** A value has the type `Client` because, like clients, values are interchangeable identities. */
export type RaftLogEntry = { readonly term: number; readonly value: Client };

type Envelope = { readonly mterm: number; readonly msource: Server; readonly mdest: Server };

export type RaftMessage = Envelope &
  (
    | {
        readonly mtype: "RequestVoteRequest";
        readonly mlastLogTerm: number;
        readonly mlastLogIndex: number;
      }
    | { readonly mtype: "RequestVoteResponse"; readonly mvoteGranted: boolean }
    | {
        readonly mtype: "AppendEntriesRequest";
        readonly mprevLogIndex: number;
        readonly mprevLogTerm: number;
        readonly mentries: readonly RaftLogEntry[];
        readonly mcommitIndex: number;
      }
    | {
        readonly mtype: "AppendEntriesResponse";
        readonly msuccess: boolean;
        readonly mmatchIndex: number;
      }
  );

/**
 * The network: each message that was ever sent, with the number of its copies that are still to be delivered.
 * A delivered message stays in the bag with the count 0.
 */
export type Bag = FiniteSet<readonly [message: RaftMessage, count: number]>;

/** The messages that were ever sent. */
export function everSent(bag: Bag): FiniteSet<RaftMessage> {
  return bag.map(([message]) => message);
}

/** The messages of a type that are still to be delivered. */
export function undelivered(bag: Bag, mtype: RaftMessage["mtype"]): FiniteSet<RaftMessage> {
  return everSent(bag.filter(([message, times]) => times > 0 && message.mtype === mtype));
}

/** Whether it was ever sent. */
export function has(bag: Bag, message: RaftMessage): boolean {
  return count(bag, message) !== undefined;
}

/** The bag with one more copy of the message. */
export function addMessage(bag: Bag, message: RaftMessage): Bag {
  return change(bag, message, 1);
}

/** The bag with one copy less. The message must be undelivered. */
export function receive(bag: Bag, message: RaftMessage): Bag {
  return change(bag, message, -1);
}

function change(bag: Bag, message: RaftMessage, difference: number): Bag {
  const before = count(bag, message);
  if (before === undefined) return bag.with([message, difference]);
  return bag.without([message, before]).with([message, before + difference]);
}

/** Undefined for a message that was never sent. */
function count(bag: Bag, message: RaftMessage): number | undefined {
  const key = canonical(message);
  return bag.find(([each]) => canonical(each) === key)?.[1];
}
