import { describe, expect, test } from "vitest";
import { checkProgress } from "../../checkers/index.ts";
import { HistoryBuilder, faultEventDraft } from "../../model/index.ts";
import { settlingDraft } from "../../model/recipes/index.ts";
import { findCheckers } from "./checks.ts";
import { loadWorkload } from "./index.ts";

const start = {
  process: "program-0",
  type: "info",
  f: "program",
  value: { command: "./mine", sessionMs: 2000 },
} as const;
const killed = { process: "program-0", type: "info", f: "killed", value: null } as const;

const granted = (process: string, value: string) => ({ process, type: "info", f: "session", value }) as const;

async function violated(workload: string, history: HistoryBuilder): Promise<readonly string[]> {
  const verdicts = await Promise.all(
    findCheckers(await loadWorkload(workload), history.events).checks.map((check) =>
      Promise.resolve(check.run(history.events)),
    ),
  );
  return verdicts.flat().flatMap(({ name, verdict }) => (verdict === "violated" ? [name] : []));
}

const builder = (): HistoryBuilder => new HistoryBuilder().add(start);

test("a queue that gives out an element twice is found", async () => {
  const once = builder()
    .invoke("client-0", "enqueue", "a")
    .ok("client-0")
    .invoke("client-0", "dequeue")
    .ok("client-0", "a");
  expect(await violated("queue", once)).toEqual([]);
  expect(await violated("queue", once.invoke("client-1", "dequeue").ok("client-1", "a"))).toContain(
    "queue-elements",
  );
});

describe("double barrier", () => {
  const barrier = { barrier: "0", size: 2 };

  test("a client that gets through alone is found", async () => {
    const alone = builder().invoke("client-0", "enter", barrier).ok("client-0");
    expect(await violated("double-barrier", alone)).toEqual(["double-barrier"]);
  });

  test("nobody waits for a program that was killed behind it", async () => {
    const entered = (): HistoryBuilder =>
      builder()
        .invoke("client-0", "enter", barrier)
        .invoke("client-1", "enter", barrier)
        .ok("client-0")
        .ok("client-1");
    const leave = (history: HistoryBuilder): HistoryBuilder =>
      history.invoke("client-1", "leave", barrier).ok("client-1");
    expect(await violated("double-barrier", leave(entered()))).toEqual(["double-barrier"]);
    expect(await violated("double-barrier", leave(entered().add(killed)))).toEqual([]);

    const late = (): HistoryBuilder => leave(entered()).invoke("client-0", "leave", barrier);
    expect(await violated("double-barrier", late().ok("client-0"))).toEqual(["double-barrier"]);
    for (const lostSession of [
      late().fail("client-0"),
      late().info("client-0"),
      late().ok("client-0", false),
    ]) {
      expect(await violated("double-barrier", lostSession)).toEqual(["double-barrier"]);
      lostSession.add(faultEventDraft({ family: "expire-client", id: 0, action: "applied" }));
      expect(await violated("double-barrier", lostSession)).toEqual([]);
    }
  });

  test.each([
    ["0x1", ["double-barrier"]],
    ["0x2", []],
  ])("after a fault, a failed leave and a write of session %s violate %j", async (session, expected) => {
    const history = builder()
      .add(granted("program-0", "0x1"))
      .add(faultEventDraft({ family: "expire-client", id: 0, action: "applied" }))
      .invoke("client-0", "enter", barrier)
      .invoke("client-1", "enter", barrier)
      .ok("client-0")
      .ok("client-1")
      .invoke("client-1", "leave", barrier)
      .ok("client-1")
      .invoke("client-0", "leave", barrier)
      .fail("client-0");
    const write = { process: 0, f: "delete", value: { path: "/a", version: -1 }, session };
    history.add({ ...write, type: "invoke" }).add({ ...write, type: "ok", zxid: 5 });
    expect(await violated("double-barrier", history)).toEqual(expected);
  });
});

test("a configuration goes back only in a new session", async () => {
  const session = (value: string) => granted("program-1", value);
  const reading = (...between: readonly string[]): HistoryBuilder => {
    const history = builder().add(session("0x1"));
    for (const number of [0, 1]) history.invoke("client-0", "write", number).ok("client-0");
    history.invoke("client-1", "read").ok("client-1", { version: 1, number: 1 });
    for (const each of between) history.add(session(each));
    return history.invoke("client-1", "read").ok("client-1", { version: 0, number: 0 });
  };
  expect(await violated("configuration", reading())).toEqual(["configuration-order"]);
  expect(await violated("configuration", reading("0x2"))).toEqual([]);
});

describe("membership", () => {
  const joined = (): HistoryBuilder => builder().invoke("client-0", "join", "0.0").ok("client-0");
  const caughtUp = (history: HistoryBuilder, ...members: readonly string[]): HistoryBuilder =>
    history.add(settlingDraft("settling")).invoke("client-1", "catch-up").ok("client-1", members);

  test("a member that stays and is not listed in the end is found", async () => {
    expect(await violated("membership", caughtUp(joined(), "0.0"))).toEqual([]);
    expect(await violated("membership", caughtUp(joined()))).toEqual(["final-members"]);
  });

  test.each([
    ["nothing", [], ["membership"]],
    ["a connection of a third program", [granted("program-2", "0x3")], ["membership"]],
    ["a connection of the member", [granted("program-0", "0x1")], []],
    ["a connection of the reader", [granted("program-1", "0x2")], []],
    [
      "a request of the reader's other session",
      [{ process: 1, type: "invoke", f: "getChildren", value: { path: "/" }, session: "0x9" } as const],
      [],
    ],
  ])("a member that vanishes and returns after %s", async (_, between, expected) => {
    const history = builder()
      .add(granted("program-0", "0x1"))
      .add(granted("program-1", "0x9"))
      .add(granted("program-1", "0x2"))
      .invoke("client-0", "join", "0.0")
      .ok("client-0");
    const list = (...members: readonly string[]) =>
      history
        .invoke("client-1", "members")
        .ok("client-1", members, { session: `list ${history.events.length}` });
    list("0.0");
    for (const event of between) history.add(event);
    list();
    expect(await violated("membership", list("0.0"))).toEqual(expected);
    list();
    expect(await violated("membership", list("0.0"))).toEqual(["membership"]);
  });

  test("a member that has returned under its name must be listed, also before the end", async () => {
    const returned = (...members: readonly string[]): HistoryBuilder =>
      joined()
        .add(killed)
        .invoke("client-0", "join", "0.0")
        .ok("client-0")
        .invoke("client-1", "catch-up")
        .ok("client-1", members);
    expect(await violated("membership", returned("0.0"))).toEqual([]);
    expect(await violated("membership", returned())).toEqual(["final-members"]);
  });

  test.each([
    [2, "holds"],
    [3, "violated"],
  ])("if %i new copies in a row refuse to join, progress is: %s", (refusals, verdict) => {
    const history = builder().add(settlingDraft("settling"));
    for (let i = 0; i < refusals; i++)
      history.invoke("client-0", "start").ok("client-0").invoke("client-0", "join", "0.0").fail("client-0");
    history.invoke("client-1", "members").ok("client-1", []).at(30e9).add(settlingDraft("settled"));
    expect(checkProgress(history.events).verdict).toBe(verdict);
  });

  test("a member whose program was killed, and that is listed in the end, is found", async () => {
    expect(await violated("membership", caughtUp(joined().add(killed)))).toEqual([]);
    expect(await violated("membership", caughtUp(joined().add(killed), "0.0"))).toEqual(["final-members"]);
  });
});

test("a reader that never hears of the last configuration is found", async () => {
  const read = (number: number): HistoryBuilder =>
    builder()
      .invoke("client-0", "write", 1)
      .ok("client-0")
      .invoke("client-0", "write", 2)
      .ok("client-0")
      .invoke("client-1", "catch-up")
      .ok("client-1", { version: number, number });
  expect(await violated("configuration", read(2))).toEqual([]);
  expect(await violated("configuration", read(1))).toEqual(["configuration-last"]);
});

test("a program that leaves a request unanswered is named, with the request", async () => {
  const history = builder().invoke("client-0", "lead").add(settlingDraft("settling")).at(30e9);
  history.add({ ...start, f: "unanswered", value: '{"id":2,"op":"join"}' }).add(settlingDraft("settled"));
  expect(checkProgress(history.events).detail).toContain(`'./mine' does not answer {"id":2,"op":"join"}`);
});
