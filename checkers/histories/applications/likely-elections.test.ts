import { expect, test } from "vitest";
import {
  type ClientRequest,
  HistoryBuilder,
  type ZnodeResult,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
} from "../../../model/index.ts";
import { readEvents } from "../zookeeper/index.ts";
import { observe } from "./index.ts";

test("suggests a lock and what it may guard", () => {
  const history = new HistoryBuilder();
  let zxid = 0;
  const done = (session: string, request: ClientRequest, result: ZnodeResult = {}): void => {
    const where = { session, server: "a" };
    history.add({ ...znodeInvocation(0, request), ...where });
    history.add(
      znodeCompletion(
        0,
        request,
        { outcome: "answered", xid: 1, response: { error: null, zxid: ++zxid, result } },
        where,
      ),
    );
  };
  const stat = {
    czxid: 1,
    mzxid: 1,
    pzxid: 1,
    ctime: 0,
    mtime: 0,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: "0x0",
    dataLength: 0,
    numChildren: 0,
  };
  const write = (session: string): void =>
    done(session, { op: "setData", path: "/ledger", data: "", version: -1 }, { stat });
  for (let turn = 0; turn < 12; turn++) {
    const [session, path] = [`0x${1 + (turn % 2)}`, `/lock/n-${String(turn).padStart(10, "0")}`];
    done(session, { op: "create", path: "/lock/n-", data: "", mode: "ephemeral-sequential" }, { path });
    write(session);
    if (turn < 11) done(session, { op: "delete", path, version: -1 });
    else
      history.add(
        watchEventDraft(
          { type: "NodeDeleted", path, zxid: ++zxid },
          { session: "0x1", server: "a", process: 0 },
        ),
      );
  }
  write("0x4");
  const found = new Map(observe(readEvents(history.events)).map((each) => [each.name, each]));
  expect(found.get("elections")?.rows).toEqual([["/lock", "/ledger", 2, 1]]);
  expect(observe(readEvents(history.events), "/lock").map(({ name }) => name)).not.toContain("elections");

  // Nobody guards a member's own znode, nor one that no candidate writes.
  for (const session of ["0x1", "0x2"]) {
    const path = `/group/leader-${session}`;
    done(session, { op: "create", path, data: "", mode: "ephemeral" }, { path });
    done(session, { op: "setData", path, data: "", version: -1 }, { stat });
  }
  done("0x4", { op: "setData", path: "/group/notes", data: "", version: -1 }, { stat });
  const [members] = observe(readEvents(history.events), "/lock");
  expect(members!.rows.map((row) => row[1])).toEqual(["", ""]);
});
