import { expect, test } from "vitest";
import { type Event, faultEventDraft, sessionEventDraft } from "../../model/index.ts";
import { idleDraft } from "../../model/recipes/index.ts";
import { departures } from "./departures.ts";
import { OutageMeter, longestOutage, totalIdleMs, totalOutageMs } from "./outages.ts";

const write = { process: 0, f: "setData", value: { path: "/a" } };
const client = { session: "0x1", process: 0, server: "s1" };
const drafts: Record<string, Omit<Event, "index" | "time">> = {
  write: { ...write, type: "invoke" },
  ok: { ...write, type: "ok" },
  info: { ...write, type: "info" },
  conflict: { ...write, type: "fail", error: "BadVersion", zxid: 1 },
  readOnly: { ...write, type: "fail", error: "NotReadOnly", zxid: 1 },
  lost: sessionEventDraft({ ...client, f: "disconnect", reason: "reset" }),
  leaves: sessionEventDraft({ ...client, f: "disconnect", reason: departures.crash }),
  closed: { process: 0, type: "ok", f: "closeSession", value: {}, session: client.session },
  connects: sessionEventDraft({ ...client, f: "connect", resumed: true, timeoutMs: 1, lastZxidSeen: 0 }),
  idle: idleDraft(true),
  active: idleDraft(false),
  fault: faultEventDraft({ family: "kill", id: 0, action: "apply" }),
  healed: faultEventDraft({ family: "kill", id: 0, action: "undone" }),
  second: faultEventDraft({ family: "pause", id: 1, action: "applied" }),
  secondHealed: faultEventDraft({ family: "pause", id: 1, action: "undone" }),
};
const stoppedNs = 100e6;

/** Events with their times in ms: "write 1, ok 3". */
function history(script: string): readonly Event[] {
  return script.split(", ").map((step, index) => {
    const [name, ms] = step.split(" ");
    return { ...drafts[name!]!, index, time: Number(ms) * 1e6 };
  });
}

test.each([
  ["idle clients", "write 1, ok 3, write 50, ok 51", 1, 2],
  ["a write without a response", "write 1, info 3, write 50, ok 51", 1, 50],
  ["a write that a leader has refused", "write 1, conflict 3, write 50, ok 51", 1, 2],
  ["a read-only server", "write 1, readOnly 3, write 50, ok 51", 1, 50],
  ["a client that cannot connect", "lost 10, connects 30, write 90, ok 91", 10, 20],
  ["a reconnection that does not help", "lost 10, connects 30, write 31, info 40, write 41, ok 50", 10, 40],
  ["a slow write after a reconnection", "lost 10, connects 11, write 20, ok 50", 20, 30],
  ["idle time between two reconnections", "lost 1, connects 4, lost 50, connects 52, write 90, ok 91", 1, 3],
  ["an idle phase", "write 1, info 3, idle 8, lost 20, connects 50, active 80, write 81, ok 82", 1, 7],
  ["a write that stays open in an idle phase", "write 1, idle 8, info 30, active 80, write 81, ok 82", 1, 29],
  ["no connection after an idle phase", "write 1, ok 2, idle 8, lost 20, active 70, connects 90", 70, 20],
  ["a client that leaves", "write 1, ok 3, leaves 4", 1, 2],
  ["an outage that outlasts the workload", "write 60, ok 300", 60, 40],
])("the longest outage with %s", (_, script, fromMs, ms) => {
  expect(longestOutage(history(script), stoppedNs)).toEqual({ fromMs, ms });
});

test("idle phases count up to the end of the workload", () => {
  expect(totalIdleMs(history("idle 10, active 30, idle 90, active 120"), stoppedNs)).toBe(30);
});

test("there is no outage without writes", () => {
  expect(longestOutage(history("lost 1"), stoppedNs)).toBeUndefined();
});

test.each([
  ["an outage that continues", "fault 1, write 2, healed 27, ok 66", 39],
  ["an outage that begins later", "fault 1, write 2, ok 50, healed 51, write 60, ok 70", 10],
  ["overlapping faults", "fault 1, second 2, write 3, healed 27, secondHealed 60, ok 66", 6],
  ["an overlapping fault that still holds", "fault 1, second 2, write 3, healed 27, ok 66", undefined],
  ["a later fault", "fault 1, write 2, healed 27, ok 66, fault 70", undefined],
  ["a fault that outlasts the workload", "fault 1, write 2, healed 101", undefined],
])("the recovery time with %s", (_, script, ms) => {
  const meter = new OutageMeter();
  for (const event of history(script)) meter.add(event);
  expect(meter.longestAfterFaultsMs(stoppedNs)).toBe(ms);
});

test("an outage that single writes cut into pieces is summed, and short waits are not", () => {
  const pieces = "write 0, ok 6000, write 6000, ok 12000, write 12000, ok 12900, write 13000";
  expect(totalOutageMs(history(pieces), 20e9)).toBe(19_000);
});

test("a client that has closed its session does not wait for a connection", () => {
  expect(longestOutage(history("write 1, ok 2, closed 3, lost 4"), stoppedNs)).toMatchObject({ ms: 1 });
  expect(longestOutage(history("write 1, ok 2, lost 4"), stoppedNs)).toMatchObject({ ms: 96 });
});
