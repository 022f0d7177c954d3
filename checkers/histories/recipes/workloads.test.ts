import { describe, expect, test } from "vitest";
import { type Event, HistoryBuilder, type Json, watchEventDraft } from "../../../model/index.ts";
import { settlingDraft } from "../../../model/recipes/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkAccounts } from "./accounts.ts";
import { checkBarriers } from "./barriers.ts";
import { checkConfiguration } from "./configuration.ts";
import { checkFinalMembers } from "./final-members.ts";
import { ElectionRecorder, outcome } from "./testing/histories.ts";
import { checkGuardReaders, checkGuardWriters } from "./guarded-locks.ts";
import { checkHerd } from "./herd.ts";
import { checkLocks } from "./locks.ts";
import { checkOwnEphemerals } from "./own-ephemerals.ts";
import { checkProgress } from "./progress.ts";

describe("what sessions prove", () => {
  const [first, second] = [{ session: "0x1" }, { session: "0x2" }];

  /** Process 0 has the lock, process 1 gets it, and then process 0's session shows life, or does not. */
  function taken(lives: boolean): Verdict[] {
    const r = new ElectionRecorder();
    const { builder } = r;
    for (const path of ["/a", "/b"]) r.create(0, path);
    builder.invoke("client-0", "acquire-write", "l").ok("client-0", "l", first);
    builder.invoke("client-1", "acquire-write", "l").ok("client-1", "l", second);
    if (lives) r.act(0, { op: "delete", path: "/a", version: -1 });
    r.act(1, { op: "delete", path: "/b", version: -1 });
    return checkLocks(builder.events);
  }

  test("a client that holds a lock after its session's last sign of life may be a zombie", () => {
    expect(outcome(taken(true), "mutual-exclusion")).toBe("violated");
    expect(outcome(taken(false), "mutual-exclusion")).toBe("unknown");
  });

  test("a client that is late to leave a barrier counts if its session was still alive", () => {
    const left = (lives: boolean): Verdict[] => {
      const r = new ElectionRecorder();
      r.create(0, "/a");
      r.builder
        .invoke("client-0", "enter", "b")
        .invoke("client-1", "enter", "b")
        .ok("client-0")
        .ok("client-1");
      r.builder.invoke("client-1", "leave", "b", second).ok("client-1");
      r.builder.invoke("client-0", "leave", "b", first).ok("client-0");
      if (lives) r.act(0, { op: "delete", path: "/a", version: -1 });
      return checkBarriers(r.builder.events);
    };
    expect(outcome(left(true), "double-barrier")).toBe("violated");
    expect(outcome(left(false), "double-barrier")).toBe("unknown");
  });

  test("a guarded token that decreases is found, and so is a change under a read lock", () => {
    const guard = "/l-guard";
    const history = (tokens: readonly number[], writes: boolean): readonly Event[] => {
      const r = new ElectionRecorder();
      for (const path of [guard, "/a"]) r.create(0, path);
      for (const token of tokens) r.act(1, { op: "setData", path: guard, data: String(token), version: -1 });
      r.builder.invoke("client-0", "acquire-read", "l").ok("client-0", "l", first);
      r.act(0, { op: "getData", path: guard });
      if (writes) r.act(1, { op: "setData", path: guard, data: "9", version: -1 });
      r.act(0, { op: "getData", path: guard });
      r.builder.invoke("client-0", "release-read", "l");
      r.act(0, { op: "delete", path: "/a", version: -1 });
      return r.builder.ok("client-0").events;
    };
    const writers = (tokens: readonly number[]): Verdict[] => [
      checkGuardWriters(history(tokens, false), (path) => path === guard),
    ];
    // One session has written all tokens.
    expect(outcome(writers([3, 3, 5]), "guard-writers")).toBe("vacuous");
    expect(outcome(writers([3, 5, 3]), "guard-writers")).toBe("violated");
    const readers = (writes: boolean): Verdict[] => [
      checkGuardReaders(history([], writes), (lock) => `/${lock}-guard`),
    ];
    expect(outcome(readers(false), "guard-readers")).toBe("vacuous");
    expect(outcome(readers(true), "guard-readers")).toBe("violated");
  });

  test("a client that still waits at the end waits forever", () => {
    const settled = (ends: boolean): Verdict[] => {
      const builder = new HistoryBuilder().invoke("client-0", "acquire").add(settlingDraft("settling"));
      builder.invoke("client-1", "acquire").info("client-1");
      if (ends) builder.info("client-0");
      return [checkProgress(builder.add(settlingDraft("settled")).events)];
    };
    expect(outcome(settled(true), "progress")).toBe("holds");
    expect(outcome(settled(false), "progress")).toBe("violated");
    expect(outcome([checkProgress([])], "progress")).toBe("vacuous");
  });

  test("an operation that began late, or ran on a busy machine, may only be slow", () => {
    const left = (invokedMs: number, hindrance?: string): Verdict[] => {
      const builder = new HistoryBuilder().add(settlingDraft("settling"));
      builder.at(invokedMs * 1e6).invoke("client-0", "dequeue", { waitsFor: "an item" });
      return [checkProgress(builder.at(30e9).add(settlingDraft("settled", hindrance)).events)];
    };
    expect(outcome(left(14_000), "progress")).toBe("violated");
    expect(outcome(left(16_000), "progress")).toBe("unknown");
    const [busy] = left(0, "the Docker host is too busy");
    expect(busy).toMatchObject({ verdict: "unknown", findings: [{ severity: "undecided" }] });
  });

  test("a departure that wakes two sessions is a herd", () => {
    const woken = (...sessions: readonly string[]): Verdict[] => {
      const builder = new HistoryBuilder();
      for (const client of ["client-0", "client-1", "client-2"]) builder.invoke(client, "lead");
      const event = { type: "NodeDeleted", path: "/l/n-0000000001", zxid: 7 } as const;
      for (const session of sessions)
        builder.add(watchEventDraft(event, { session, server: "s1", process: 1 }));
      return [checkHerd(builder.events, () => true)];
    };
    expect(outcome(woken("0x1"), "NoHerd")).toBe("holds");
    expect(outcome(woken("0x1", "0x1"), "NoHerd")).toBe("holds");
    expect(outcome(woken("0x1", "0x2"), "NoHerd")).toBe("violated");
  });
});

describe("the end of groups and configurations", () => {
  const settling = settlingDraft("settling");

  test("a final list shows the current members, and none that had gone", () => {
    const listed = (list: Json, before: "stays" | "leaves" | "gone", hindrance?: string): Verdict[] => {
      const builder = new HistoryBuilder().invoke("client-0", "join", "a").ok("client-0");
      if (before === "leaves") builder.invoke("client-0", "leave", "a").ok("client-0");
      if (before === "gone") builder.add({ process: "client-0", type: "info", f: "gone", value: "a" });
      builder.add(settling).invoke("client-1", "catch-up").ok("client-1", list);
      builder.add(settlingDraft("settled", hindrance));
      return [checkFinalMembers(builder.events)];
    };
    expect(outcome(listed(["a"], "stays"), "final-members")).toBe("holds");
    expect(outcome(listed([], "stays"), "final-members")).toBe("violated");
    for (const before of ["leaves", "gone"] as const) {
      expect(outcome(listed([], before), "final-members")).toBe("holds");
      expect(outcome(listed(["a"], before), "final-members")).toBe("violated");
    }
    expect(outcome(listed(["a"], "gone", "the Docker host is too busy"), "final-members")).toBe("unknown");
  });

  test("a configuration that was not written, that goes backwards, or that is not the last, is found", () => {
    const seen = (version: number, number: number, last = 1): string[] => {
      const builder = new HistoryBuilder();
      for (const written of [0, 1]) builder.invoke("client-0", "write", written).ok("client-0");
      builder.invoke("client-1", "read").ok("client-1", { version, number });
      builder.invoke("client-1", "catch-up").ok("client-1", { version: 1, number: last });
      const verdicts = checkConfiguration(builder.events);
      return ["configuration-order", "configuration-last"].map((name) => outcome(verdicts, name));
    };
    expect(seen(0, 0)).toEqual(["holds", "holds"]);
    expect(seen(-1, -1)).toEqual(["holds", "holds"]);
    expect(seen(0, 7)).toEqual(["violated", "holds"]);
    expect(seen(2, 0)).toEqual(["violated", "holds"]);
    expect(seen(0, 0, 0)).toEqual(["holds", "violated"]);
  });
});

test("money that is made, lost or forged is found", () => {
  const options = { prefix: "/account-", initial: 100 };
  const [from, to] = ["/account-0", "/account-1"];
  const checked = (end: "ok" | "info", audit: readonly number[], final: number, forged = false): string[] => {
    const builder = new HistoryBuilder().invoke("client-0", "transfer", { from, to, amount: 5 });
    builder[end]("client-0").invoke("client-1", "audit", { accounts: 2 });
    builder.ok("client-1", { balances: audit }).invoke("client-1", "forge", { account: from });
    builder[forged ? "ok" : "fail"]("client-1");
    const read = { path: to, final: true };
    builder.invoke(9, "sync+getData", read).ok(9, { ...read, data: `${final}` });
    const verdicts = checkAccounts(builder.events, options);
    return ["audits", "failed-multis", "final-balances"].map((name) => outcome(verdicts, name));
  };
  expect(checked("ok", [95, 105], 105)).toEqual(["holds", "holds", "holds"]);
  expect(checked("info", [100, 100], 100)).toEqual(["holds", "holds", "holds"]);
  expect(checked("info", [100, 105], 105)).toEqual(["violated", "holds", "holds"]);
  expect(checked("ok", [205, -5], 105)).toEqual(["violated", "holds", "holds"]);
  expect(checked("ok", [95, 105], 100)).toEqual(["holds", "holds", "violated"]);
  expect(checked("info", [95, 105], 110, true)).toEqual(["holds", "violated", "violated"]);
});

test("an ephemeral znode that its session does not find, or that outlives it, is found", () => {
  const one = { path: "/s/a", data: "", mode: "ephemeral" };
  const checked = (finds: boolean, left: readonly string[], deleted = false): string[] => {
    const session = { session: "0x1" };
    const builder = new HistoryBuilder().invoke(0, "create", one).ok(0, one, session);
    if (deleted) builder.invoke(0, "delete", { path: "/s/a", version: -1 }).info(0);
    builder.invoke(0, "exists", { path: "/s/a" });
    if (finds) builder.ok(0, { path: "/s/a" }, session);
    else builder.fail(0, { path: "/s/a" }, { ...session, error: "NoNode" });
    builder.invoke(1, "closeSession", {}).ok(1, {}, session);
    const read = { path: "/s", final: true };
    builder.invoke(9, "sync+getChildren", read).ok(9, { ...read, children: left });
    const verdicts = checkOwnEphemerals(builder.events, "/s");
    return ["own-ephemerals-stay", "ephemerals-go"].map((name) => outcome(verdicts, name));
  };
  expect(checked(true, [])).toEqual(["holds", "holds"]);
  expect(checked(false, [])).toEqual(["violated", "holds"]);
  expect(checked(false, [], true)).toEqual(["vacuous", "holds"]);
  expect(checked(true, ["a"])).toEqual(["holds", "violated"]);
});
