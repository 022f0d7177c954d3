import type { RecipeKind } from "../../../../model/findings/index.ts";
import type { Json } from "../../../../model/index.ts";
import {
  checkAccounts,
  checkAppendLists,
  checkConfiguration,
  checkCurrentReads,
  checkQueue,
  checkQueueRemains,
  checkUniqueIds,
} from "../index.ts";
import { type RecipeScript, type RecipeCheck, type RecipeRule, call, during, ending } from "./rows.ts";

/** A final read of a znode's data, or of its children. */
export const finalData = (path: string, data: string, final = true): RecipeScript =>
  call("sync+getData", { path, final }, { path, data });
export const finalList = (path: string, children: readonly string[], final = true): RecipeScript =>
  call("sync+getChildren", { path, final }, { path, children });

const elements: RecipeCheck = (events) => checkQueue(events)[0]!;
const remains: RecipeCheck = (events) => checkQueueRemains(events, "/q");
const put = call("enqueue", "a");
const take = (element: Json = "a"): RecipeScript => call("dequeue", null, element);
const [left, empty] = [finalList("/q", ["a-0000000001"]), finalList("/q", [])];

const id = (value: Json): RecipeScript => call("generate", null, value);
const append = (element: string): RecipeScript => call("append", { list: "/l", element });
const list = (...seen: readonly string[]): RecipeScript => call("read", { list: "/l" }, { elements: seen });
const [a, b, c] = [append("a"), append("b"), append("c")];

const accounts: RecipeCheck = (events) => checkAccounts(events, { prefix: "/a", initial: 10 });
const audit = (...balances: readonly number[]): RecipeScript => call("audit", null, { balances });
const transfer = call("transfer", { from: "/a1", to: "/a2", amount: 3 });
const atOnce = (first: string, second: string): RecipeScript =>
  [...finalData("/a1", first), ...finalData("/a2", second)].map((event) => ({ ...event, zxid: 5 }));

const write = (number: number): RecipeScript => call("write", number);
const seen = (version: number, number: number, f = "read"): RecipeScript =>
  call(f, null, { version, number });
const read = (value: Json): RecipeScript => call("read", null, value);

type About =
  | "queue"
  | "-id"
  | "list-"
  | "lists-"
  | "failing-multi"
  | "sum"
  | "balance"
  | "configuration"
  | "value";

/** The rules of queues, ids, lists, accounts and registers. */
export const dataRules: Record<Extract<RecipeKind, `${string}${About}${string}`>, RecipeRule> = {
  "dequeued-before-enqueue": [
    elements,
    ["before", "queue-elements: dequeued-before-enqueue 0,1", take(), put],
    ["meanwhile", "ok 1", during(take(), put), call("other")],
  ],
  "repeated-dequeue": [
    elements,
    ["put in once", "queue-elements: repeated-dequeue 2,3,4,5", put, take(), take()],
    ["put in twice", "ok 2", put, during(take(), take(), put)],
  ],
  "lost-queue-element": [
    (events) => [elements(events), remains(events)].flat(),
    ["the queue is empty", "queue-elements: lost-queue-element 1,2,3", put, take(null)],
    ["while it is put in", "ok 1,0", during(put, take(null))],
    [
      "one unanswered dequeue takes only one",
      "queue-elements: lost-queue-element 1,6,7",
      put,
      put,
      ending("info", take()),
      take(null),
    ],
    [
      "somebody may have taken it",
      "ok 0,1; elements of unanswered dequeues (1); elements of unanswered dequeues (1)",
      put,
      ending("info", take()),
      take(null),
      empty,
    ],
    [
      "the final list lacks it",
      "queue-remains: lost-queue-element 1,4,5",
      put,
      ending("info", call("other", "a")),
      empty,
    ],
    ["a dequeue that failed", "queue-remains: lost-queue-element 1,4,5", put, ending("fail", take()), empty],
    ["a final read of the data", "ok 0,0", put, finalData("/q", "")],
    ["it was never acknowledged", "ok 0,1", ending("info", put), empty],
    [
      "other lists lack it",
      "ok 0,0",
      put,
      finalList("/q", [], false),
      finalList("/r", []),
      ending("info", empty),
    ],
  ],
  "surviving-queue-element": [
    remains,
    ["it came out", "queue-remains: surviving-queue-element 3,4,5", put, take(), left],
    ["it did not", "ok 1", put, ending("fail", take()), call("other", "a"), ending("open", take()), left],
  ],
  "unexpected-queue-element": [
    remains,
    ["it was refused", "queue-remains: unexpected-queue-element 2,3", ending("fail", put), left],
    ["it got no response", "ok 1", ending("open", put), left],
  ],
  "repeated-id": [
    checkUniqueIds,
    ["the same", "unique-ids: repeated-id 0,1,2,3", id(1), id(1)],
    ["another", "ok 2", id(2), id(1), ending("info", id(1)), call("other", 1)],
  ],
  "falling-id": [
    (events) => checkUniqueIds(events, { increasing: true }),
    ["after a greater one", "increasing-ids: falling-id 2,4,5", during(id(1), id(3)), id(2)],
    ["beside a greater one", "ok 2,2", during(id(1), id(2))],
    ["numbers in texts", "ok 5,5", id("-12"), id("-3"), id("50-9"), id("a-10"), id(2 ** 32)],
  ],
  "repeated-list-element": [
    checkAppendLists,
    ["twice", "list-order: repeated-list-element 2,3", a, list("a", "a")],
    ["once", "ok 1,0", a, list("a"), ending("info", list("x"))],
  ],
  "refused-list-element": [
    checkAppendLists,
    ["refused", "list-order: refused-list-element 0,1,2,3", ending("fail", a), list("a")],
    ["without a response", "ok 1,0", ending("open", a), list("a")],
    ["not sent yet", "list-order: unwritten-data 0,1", list("a"), a],
  ],
  "lost-list-element": [
    checkAppendLists,
    ["at the end", "list-nothing-lost: lost-list-element 0,1,2,3", a, finalData("/l", "")],
    ["while it is appended", "ok 1,1", during(a, finalData("/l", ""))],
    ["it was never acknowledged", "ok 1,1", ending("info", a), ending("open", b), finalData("/l", "")],
    ["in other reads", "ok 1,0", a, list(), finalData("/l", "", false), finalData("/m", "x")],
  ],
  "lists-diverge": [
    checkAppendLists,
    ["two orders", "list-order: lists-diverge 4,5,6,7", during(a, b), list("a", "b"), list("b")],
    ["a prefix", "ok 2,0", during(a, b), list("a", "b"), list("a")],
  ],
  "list-against-real-time": [
    checkAppendLists,
    ["behind a later append", "list-order: list-against-real-time 2,3,4,5", a, b, c, list("a", "c", "b")],
    ["an append without a response", "ok 1,0", ending("info", a), b, list("b", "a")],
    [
      "behind one that lasted longer",
      "list-order: list-against-real-time 1,2,3,4",
      during(a, b, c),
      list("c", "a", "b"),
    ],
    ["an append that is still open", "ok 1,0", ending("open", a), b, list("b", "a"), call("read")],
  ],
  "accepted-failing-multi": [
    accounts,
    ["accepted", "failed-multis: accepted-failing-multi 0,1", call("forge")],
    [
      "refused, or without a response",
      "ok 0,1,0",
      ending("fail", call("forge")),
      ending("info", call("forge")),
      ending("open", call("forge")),
    ],
  ],
  "wrong-sum": [
    accounts,
    ["too much", "audits: wrong-sum 0,1", audit(8, 13)],
    ["right", "ok 1,0,0", audit(7, 13), ending("info", audit(0)), ending("open", audit())],
  ],
  "negative-balance": [
    accounts,
    ["below zero", "audits: negative-balance 0,1", audit(-1, 21)],
    ["zero", "ok 1,0,0", audit(0, 20)],
  ],
  "wrong-final-balance": [
    accounts,
    ["without the transfer", "final-balances: wrong-final-balance 2,3", transfer, finalData("/a1", "10")],
    ["with it", "ok 0,0,2", transfer, finalData("/a1", "7"), finalData("/a2", "13")],
    [
      "with a refused one",
      "final-balances: wrong-final-balance 2,3",
      ending("fail", transfer),
      finalData("/a1", "7"),
    ],
    [
      "all of an open one",
      "ok 0,0,2; balances with unanswered transfers (2)",
      ending("open", transfer),
      atOnce("7", "13"),
    ],
    ["half of an open one", "final-balances: wrong-sum 3,4", ending("open", transfer), atOnce("7", "10")],
    [
      "more than an open one",
      "final-balances: wrong-final-balance 1,2",
      ending("open", transfer),
      finalData("/a1", "6"),
    ],
    [
      "with or without an open one",
      "ok 0,0,2; balances with unanswered transfers (1)",
      ending("open", transfer),
      finalData("/a1", "7"),
      finalData("/a2", "10"),
    ],
    [
      "other reads",
      "ok 0,0,0",
      finalData("/b", "0"),
      finalData("/a1", "0", false),
      ending("info", finalData("/a1", "0")),
      finalList("/a1", []),
    ],
  ],
  "configuration-out-of-order": [
    checkConfiguration,
    [
      "an earlier write in a later version",
      "configuration-order: configuration-out-of-order 5,7",
      write(1),
      write(2),
      seen(1, 1),
      seen(0, 2),
    ],
    ["a stale read, and a repeated write", "ok 3,0", write(1), write(2), seen(2, 2), seen(0, 1), seen(1, 1)],
    [
      "two writes in one version",
      "configuration-order: configuration-out-of-order 5,7",
      write(1),
      write(2),
      seen(0, 1),
      seen(0, 2),
    ],
    ["the same twice", "ok 2,0", write(1), seen(0, 1), seen(0, 1)],
    ["another operation", "configuration-order: unwritten-data 3", call("other", 1), seen(0, 1)],
    ["a later write", "configuration-order: unwritten-data 3,4", call("other", 1), seen(0, 1), write(1)],
    [
      "no configurations",
      "ok 0,0",
      read(null),
      read({ version: 0 }),
      read({ number: 0 }),
      seen(0, 1, "other"),
      ending("info", seen(0, 1)),
    ],
  ],
  "stale-configuration": [
    checkConfiguration,
    ["after a write", "configuration-last: stale-configuration 1,3", write(1), seen(-1, -1, "catch-up")],
    ["before it is acknowledged", "ok 1,1", ending("info", write(1)), seen(-1, -1, "catch-up"), write(2)],
  ],
  "replaced-value": [
    checkCurrentReads,
    ["the initial value", "current-reads: replaced-value 0,1,4,5", write(1), write(2), read(null)],
    ["during the write", "ok 1", during(write(1), read(null))],
    [
      "that of a cas",
      "current-reads: replaced-value 2,3,4,5",
      call("cas", [null, 1], true),
      write(2),
      read(1),
    ],
    [
      "by the faster of two writes",
      "current-reads: replaced-value 1,2,3,4",
      during(write(1), write(2), read(null)),
    ],
    ["after a cas", "current-reads: replaced-value 2,3,4,5", write(1), call("cas", [1, 2]), read(1), read(2)],
    [
      "after a cas that failed",
      "ok 1",
      write(1),
      call("cas", [0, 2], false),
      ending("info", write(3)),
      read(1),
    ],
    [
      "a value that only a read has dated",
      "current-reads: replaced-value 3,4,5,6",
      ending("open", write(1)),
      read(1),
      write(2),
      read(1),
    ],
  ],
};
