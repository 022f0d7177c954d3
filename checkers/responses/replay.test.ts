import { expect, test } from "vitest";
import {
  HistoryBuilder,
  type LoggedTransaction,
  type Transaction,
  ZnodeTree,
  digestVersion,
  openAcl,
  serverTraits,
  sessionEventDraft,
  znodeCompletion,
  znodeInvocation,
} from "../../model/index.ts";
import { collectExchanges } from "./exchanges.ts";
import { replay } from "./replay.ts";

const where = { session: "0x1", server: "s1" };

function creation(zxid: number): Transaction {
  return {
    header: { session: where.session, cxid: zxid, zxid, timeMs: 0 },
    body: {
      type: "create",
      path: `/${zxid}`,
      data: "",
      acl: openAcl,
      ephemeral: false,
      parentCversion: zxid,
    },
  };
}

test.each([
  [
    "a write whose effect a fuzzy snapshot already has is not checked, and the next one is",
    openAcl,
    [{ kind: "wrong-write-result", path: "/3" }],
  ],
  ["a snapshot that has lost an ACL is no reference, although its digest is right", [], []],
])("%s", (_, acl, expected) => {
  const tree = new ZnodeTree({ digests: true });
  const history = new HistoryBuilder();
  const connection = { process: 0, resumed: false, timeoutMs: 2000, lastZxidSeen: 0 };
  history.add(sessionEventDraft({ f: "connect", ...where, ...connection }));
  const create = (zxid: number): LoggedTransaction => {
    const transaction = creation(zxid);
    const request = { op: "create", path: `/${zxid}`, data: "", mode: "persistent" } as const;
    tree.apply(transaction.header, transaction.body);
    // The responses lack the guaranteed Stat, so each one that is checked is wrong.
    const response = { error: null, zxid, result: { path: request.path } };
    history.add({ ...znodeInvocation(0, request), ...where });
    history.add(znodeCompletion(0, request, { outcome: "answered", response, xid: zxid }, where));
    return {
      transaction,
      offset: 0,
      content: "",
      digest: { version: digestVersion, value: String(tree.digest) },
    };
  };
  create(1);
  const second = create(2);
  // It stands for the snapshot of zxid 1, which was written while the second transaction was applied.
  const start = tree.copy();
  Object.assign(start.node("/1")!, { acl });
  const log = { start, records: [second, create(3)] };
  const { mismatches } = replay(log, collectExchanges(history.events), serverTraits("3.9.6"));
  expect(mismatches).toMatchObject(expected);
});

test("the log restores an ACL that a fuzzy snapshot lacks", () => {
  const { header, body } = creation(1);
  const tree = new ZnodeTree();
  tree.apply(header, { ...body, acl: [] } as typeof body);
  tree.apply(header, body);
  expect(tree.node("/1")?.acl).toEqual(openAcl);
});
