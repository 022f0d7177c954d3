import { nameOfProcess } from "../../../model/history/index.ts";
import type { Json } from "../../../model/index.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import { type Sentences, type Pair, shortSeconds } from "./words.ts";

/** The details of findings about queues, ids, groups, lists, accounts and registers. */
export interface CollectionDetails {
  "accepted-failing-multi": Record<never, never>;
  "wrong-final-balance": { path: string; balance: number; least: number; most: number };
  "wrong-sum": { balances: readonly number[]; sum: number; due: number };
  "negative-balance": { balances: readonly number[] };
  "repeated-list-element": { element: string; list: string };
  "unappended-element": { element: string; list: string };
  "refused-list-element": { element: string; list: string };
  "lost-list-element": { element: string; list: string };
  "lists-diverge": { list: string; position: number; one: string; other: string };
  "list-against-real-time": { element: string; list: string; behind: string };
  "dequeued-before-enqueue": { element: string };
  "repeated-dequeue": { element: string };
  "queue-found-empty": { element: string; put: EventPlace };
  "repeated-id": { id: string };
  "falling-id": { id: string; earlier: string };
  "lost-queue-element": { element: string };
  "surviving-queue-element": { element: string };
  "unexpected-queue-element": { element: string };
  "unwritten-configuration": { number: number };
  "configuration-out-of-order": { versions: Pair<number>; numbers: Pair<number> };
  "older-configuration": { read: number; earlier: number };
  "stale-configuration": { read: number; written: number };
  "replaced-value": { value: string; by: string; staleNs: number };
  "stale-members": { member: Json; reader: number | string };
  "missing-final-member": { member: string };
  "surviving-member": { member: string };
  "member-never-joined": { member: string };
  "absent-member-listed": {
    member: string;
    why: "left" | "left-by-zxid" | "joined-by-zxid";
    shownBy: EventPlace;
  };
  "member-returns": { member: string };
  "members-diverge": { reader: number | string; others: readonly EventPlace[] };
}

/** Their sentences. */
export const collectionSentences: Sentences<CollectionDetails> = {
  "accepted-failing-multi": () => "a multi succeeded, although its version check had to fail",
  "wrong-final-balance": ({ path, balance, least, most }) =>
    `the final balance of ${path} is ${balance}; expected ${least === most ? least : `${least} to ${most}`}`,
  "wrong-sum": ({ balances, sum, due }) => `the balances ${balances.join(", ")} sum to ${sum}, not ${due}`,
  "negative-balance": ({ balances }) => `one of the balances ${balances.join(", ")} is negative`,
  "repeated-list-element": ({ element, list }) => `${element} is in ${list} twice`,
  "unappended-element": ({ element, list }) => `${element} is in ${list}, but no client appended it`,
  "refused-list-element": ({ element, list }) => `${element} is in ${list}, although its append failed`,
  "lost-list-element": ({ element, list }) =>
    `${element} was appended to ${list}, but the final read lacks it`,
  "lists-diverge": ({ list, position, one, other }) =>
    `of ${list}, element ${position} is seen as ${one} and as ${other}`,
  "list-against-real-time": ({ element, list, behind }) =>
    `${element} follows ${behind} in ${list}, although its append completed before the other began`,
  "dequeued-before-enqueue": ({ element }) => `${element} was dequeued, but never enqueued`,
  "repeated-dequeue": ({ element }) => `${element} was dequeued more often than it was enqueued`,
  "queue-found-empty": ({ element, put }) =>
    `${element} was enqueued (${eventName(put)}) and never dequeued, but the queue was found empty`,
  "repeated-id": ({ id }) => `${id} was issued twice`,
  "falling-id": ({ id, earlier }) => `${id} was issued after ${earlier}`,
  "lost-queue-element": ({ element }) =>
    `${element} was enqueued and never dequeued, but is not in the final queue`,
  "surviving-queue-element": ({ element }) => `${element} was dequeued, but is still in the queue`,
  "unexpected-queue-element": ({ element }) => `${element} is in the final queue, but was never enqueued`,
  "unwritten-configuration": ({ number }) => `${number} was read, but never written`,
  "configuration-out-of-order": ({ versions, numbers }) =>
    `version ${versions[0]} is ${numbers[0]}, and version ${versions[1]} is ${numbers[1]}`,
  "older-configuration": ({ read, earlier }) => `a client has read ${read} after ${earlier}, in one session`,
  "stale-configuration": ({ read, written }) =>
    `${read} is a client's final value, although ${written} was written`,
  "replaced-value": ({ value, by, staleNs }) =>
    `${value} was read ${shortSeconds(staleNs)} after ${by} had replaced it`,
  "stale-members": ({ member, reader }) =>
    `member ${JSON.stringify(member)} had joined, and is missing from the list that ${nameOfProcess(reader)} got`,
  "missing-final-member": ({ member }) => `member ${member} is alive, but the final member list lacks it`,
  "surviving-member": ({ member }) => `member ${member} has left, but the final member list still has it`,
  "member-never-joined": ({ member }) => `member ${member} is listed before it began to join`,
  "absent-member-listed": ({ member, why, shownBy }) =>
    `member ${member} is listed and ${absences[why]} (${eventName(shownBy)})`,
  "member-returns": ({ member }) => `member ${member} is listed again, and had not begun to join again`,
  "members-diverge": ({ reader, others }) =>
    `no order of the joins and leaves explains the response to ${nameOfProcess(reader)}, ` +
    (others.length === 0
      ? "and the other lists"
      : `and also ${others.length === 1 ? "that" : "those"} of ${others.map(eventName).join(", ")}`),
};

const absences = {
  left: "had left before",
  "left-by-zxid": "had left at a zxid before",
  "joined-by-zxid": "joined at a later zxid",
};
