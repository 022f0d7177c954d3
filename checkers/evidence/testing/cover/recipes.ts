import {
  checkAccounts,
  checkAppendLists,
  checkBarriers,
  checkCasBySearch,
  checkConfiguration,
  checkCurrentMembers,
  checkCurrentReads,
  checkExits,
  checkLocks,
  checkMembership,
  checkQueue,
  checkQueueRemains,
  checkUniqueIds,
  linearizable,
} from "../../../index.ts";
import {
  type RecipeCheck,
  type RecipeScript,
  call,
  during,
  ending,
  numbered,
} from "../../../histories/recipes/testing/rows.ts";
import type { Json } from "../../../../model/index.ts";
import { casRegister } from "../../../../model/sequential/index.ts";
import type { CoverCases, Trial } from "./cover-case.ts";

/** An operation of both histories; or that of the covered one, and what the other has in its place. */
type Line = RecipeScript | { readonly covered: RecipeScript; readonly lacking?: RecipeScript };

function history(check: RecipeCheck, ...lines: readonly Line[]): Trial {
  return (isCovered) =>
    check(
      numbered(
        lines.map((line) => ("covered" in line ? (isCovered ? line.covered : (line.lacking ?? [])) : line)),
      ),
    );
}

function answered(operation: RecipeScript): Line {
  return { covered: operation, lacking: ending("info", operation) };
}

/** The history that lacks the condition has them in the other order. */
function inOrder(first: RecipeScript, second: RecipeScript): Line {
  return { covered: [...first, ...second], lacking: [...second, ...first] };
}

function by(process: string, operation: RecipeScript): RecipeScript {
  return operation.map((event) => ({ ...event, process }));
}

function final(f: string, path: string, result: { readonly [field: string]: Json }): RecipeScript {
  return call(f, { path, final: true }, { path, ...result });
}

function hold(process: string, token: number): RecipeScript {
  return by(process, [...call("acquire", null, { fence: token }), ...call("release")]);
}

const secondOwner: Line = { covered: hold("client-1", 2), lacking: hold("client-0", 2) };
const accounts: RecipeCheck = (events) => checkAccounts(events, { prefix: "/", initial: 10 });
const transfer = call("transfer", { from: "/a", to: "/b", amount: 1 });
const forge = call("forge", { account: "/a" });
const append = (element: string): RecipeScript => call("append", { list: "/l", element });
const readList = (...elements: readonly string[]): RecipeScript => call("read", { list: "/l" }, { elements });
const configuration = (f: string, number: number): RecipeScript => call(f, null, { version: number, number });
const enter = (size: number): RecipeScript => call("enter", { barrier: "b", size });
const ids: RecipeCheck = (events) => checkUniqueIds(events, { increasing: true });
const [generate1, generate2] = [call("generate", null, 1), call("generate", null, 2)];

/** The checks of operations above znodes. */
export const recipeCases: CoverCases = {
  linearizable: history(
    (events) => linearizable(events, casRegister()),
    call("write", 1),
    answered(call("read", null, 1, { process: "client-1" })),
  ),
  "cas-by-search": history(
    (events) => checkCasBySearch(events, "0"),
    call("cas", { path: "/a", old: "0", new: "1" }, true),
    {
      covered: call("cas", { path: "/a", old: "1", new: "2" }, true),
      lacking: call("cas", { path: "/b", old: "0", new: "2" }, true),
    },
  ),
  "current-reads": history(
    checkCurrentReads,
    { covered: call("cas", [null, 1], true), lacking: call("cas", [2, 1], false) },
    { covered: call("read", null, 1), lacking: call("read", null, null) },
  ),
  "list-order": history(checkAppendLists, append("a"), append("b"), {
    covered: readList("a", "b"),
    lacking: readList("a"),
  }),
  "list-nothing-lost": history(
    checkAppendLists,
    answered(append("a")),
    final("sync+getData", "/l", { data: "a" }),
  ),
  "mutual-exclusion": history(checkLocks, hold("client-0", 1), secondOwner),
  "fencing-tokens": history(checkLocks, hold("client-0", 1), secondOwner),
  exits: history(checkExits, {
    covered: [{ process: "program-0", type: "info", f: "program", value: { command: "true" } }],
  }),
  "queue-elements": history(checkQueue, call("enqueue", 1), answered(call("dequeue", null, 1))),
  "queue-order": history(
    checkQueue,
    call("enqueue", 1),
    inOrder(call("enqueue", 2), call("dequeue", null, 1)),
    call("dequeue", null, 2),
  ),
  "queue-remains": history(
    (events) => checkQueueRemains(events, "/q"),
    { covered: [...call("enqueue", "a"), ...call("dequeue", null, "a")] },
    final("sync+getChildren", "/q", { children: [] }),
  ),
  "double-barrier": history(checkBarriers, { covered: during(enter(2), enter(2)), lacking: enter(1) }),
  membership: history(checkMembership, call("join", "a"), answered(call("members", null, ["a"]))),
  "current-members": history((events) => checkCurrentMembers(events, 1000), {
    covered: [...call("join", "a"), ...call("members", null, ["a"])],
    lacking: during(call("join", "a"), call("members", null, ["a"])),
  }),
  "configuration-order": history(
    checkConfiguration,
    call("write", 0),
    configuration("read", 0),
    call("write", 1),
    { covered: configuration("read", 1), lacking: configuration("read", 0) },
  ),
  "configuration-last": history(checkConfiguration, {
    covered: [...call("write", 0), ...configuration("catch-up", 0)],
    lacking: during(call("write", 0), configuration("catch-up", 0)),
  }),
  "unique-ids": history(ids, generate1, answered(generate2)),
  "increasing-ids": history(ids, {
    covered: [...generate1, ...generate2],
    lacking: during(generate1, generate2),
  }),
  audits: history(accounts, inOrder(transfer, call("audit", null, { balances: [10, 10] }))),
  "failed-multis": history(accounts, {
    covered: ending("fail", forge, { error: "BadVersion" }),
    lacking: ending("fail", forge, { error: "could not connect" }),
  }),
  "final-balances": history(
    accounts,
    { covered: transfer, lacking: ending("fail", transfer) },
    final("sync+getData", "/c", { data: "10" }),
  ),
};
