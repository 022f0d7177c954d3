import * as fc from "fast-check";
import { expect, test } from "vitest";
import { tenuresIn } from "../../../model/recipes/index.ts";
import { checkZookeeper, readEvents } from "../zookeeper/index.ts";
import { ScriptedHistory } from "../zookeeper/testing/scripts/scripted-history.ts";
import { assertWellFormed } from "../zookeeper/testing/scripts/test-rules.ts";
import { type ElectionOptions, checkElection, withImpliedClaims } from "./index.ts";

const eventsOf = (script: string) =>
  new ScriptedHistory(`unseen c9 create /q; unseen c9 create /s; ${script}`.split("; "), undefined).events;
const evaluate = (script: string, options: Partial<ElectionOptions> = {}) =>
  checkElection(readEvents(eventsOf(script)), {
    election: script.includes("/q") ? "/q" : "/l",
    clockErrorMs: 0,
    ...options,
  });

const take = (client: number): string => `c${client} create /l x ephemeral`;
const enter = (client: number): string => `c${client} create /q/n- x ephemeral-sequential`;
const join = (client: number): string => `${enter(client)}; c${client} getChildren /q`;
const write = (client: number): string => `c${client} setData /s x`;
const candidate = (number: number): string => `/q/n-${String(number).padStart(10, "0")}`;
const stolen = `${take(1)}; c2 delete /l; ${take(2)}`;
const split = (...pausesMs: readonly number[]): string =>
  [take(1), "elect", "c1 expires", take(2), ...pausesMs.map((ms) => `wait ${ms}; c1 exists /s -> at=3`)].join(
    "; ",
  );

test.each<[string, string, string, Partial<ElectionOptions>?]>([
  ["a handover", "holds", `${take(1)}; c1 delete /l; ${take(2)}; ${write(1)}`],
  ["an expiry", "holds", `${join(1)}; ${join(2)}; c1 expires; c2 getChildren /q`],
  ["a stolen lock", "violated", `${stolen}; ${write(1)}`],
  ["a stolen lock whose owner only pings", "violated", `${stolen}; c1 ping; c1 ping`],
  ["a stolen lock that is released later", "violated", `${stolen}; c1 delete /l`],
  [
    "a stolen lock, after a multi failed behind its check",
    "violated",
    `${take(1)}; c1 multi check /s 0, create /s; c2 delete /l; ${take(2)}; ${write(1)}`,
  ],
  ["an owner that is notified", "holds", `${stolen}; c1 gets NodeDeleted /l zxid=4; ${write(1)}`],
  ["an owner that looks", "holds", `${stolen}; c1 exists /l; ${write(1)}`],
  ["a deleted predecessor", "violated", `${join(1)}; c2 delete ${candidate(0)}; ${join(2)}; ${write(1)}`],
  [
    "a release elsewhere",
    "holds",
    `${take(1)}; c1 disconnects; unseen c1 delete /l; c1 connects s1; ${take(2)}; ${write(1)}`,
  ],
  ["a lock that is stolen from an owner from before the capture", "unknown", `unseen ${stolen}; ${write(1)}`],
  [
    "a deleted predecessor from before the capture",
    "unknown",
    `unseen ${enter(1)}; ${join(2)}; c2 delete ${candidate(0)}; c2 getChildren /q`,
  ],
  [
    "a deleted waiter",
    "holds",
    `${join(1)}; ${join(2)}; c1 delete ${candidate(1)}; c1 delete ${candidate(0)}; ${join(3)}`,
  ],
  [
    "a lock that is stolen after its owner has reconnected",
    "unknown",
    `${take(1)}; c1 disconnects; c1 connects s1; c2 delete /l; ${take(2)}; ${write(1)}`,
  ],
  [
    "a release of a lock that was taken elsewhere",
    "holds",
    `c1 ping; c1 disconnects; unseen ${take(1)}; c1 connects s1; c1 delete /l; ${take(2)}`,
  ],
  ["a failover", "holds", split(1, 3000, 3000, 3000)],
  ["a split ensemble", "violated", split(1, 5000, 5000, 5000)],
  ["a split by unknown clocks", "unknown", split(1, 5000, 5000, 5000), { clockErrorMs: undefined }],
  ["only a waiter", "unknown", `unseen ${enter(1)}; ${join(2)}`],
  ["a wrong path", "unknown", take(1), { election: "/other" }],
])("OneLeader: %s: %s", (_, expected, script, options) => {
  const [verdict] = evaluate(script, options);
  assertWellFormed(verdict!);
  expect(verdict?.verdict).toBe(expected);
});

test.each<[string, string, string, Partial<ElectionOptions>?]>([
  ["the owner", "holds", `${join(1)}; ${join(2)}; ${write(1)}`],
  ["a waiter", "violated", `${join(1)}; ${join(2)}; ${write(2)}`],
  ["a stranger, below the path", "violated", `${take(1)}; c2 create /s/a`],
  ["a stranger, beside the path", "holds", `${take(1)}; ${write(1)}; c2 create /sa`],
  ["a candidate that first creates an empty znode", "holds", `c1 create /s/a; ${take(1)}; ${write(1)}`],
  ["a candidate that first creates one with data", "violated", `c1 create /s/a x; ${take(1)}; ${write(1)}`],
  [
    "a stranger that creates the znode",
    "holds",
    `${take(1)}; c2 create /t x; c1 setData /t y`,
    { guards: ["/t"] },
  ],
  ["one that creates it again", "violated", `${take(1)}; c1 delete /s; c2 create /s x`],
  ["a former owner", "violated", `${take(1)}; c1 delete /l; ${write(1)}`],
  ["a multi that takes the lock", "holds", "c1 multi setData /s x, create /l x ephemeral"],
  ["a multi that releases it", "holds", `${take(1)}; c1 multi delete /l, setData /s x`],
  ["a waiter whose predecessor may be gone", "unknown", `${join(1)}; ${join(2)}; c1 expires; ${write(2)}`],
  [
    "an owner whose create was not answered",
    "unknown",
    `${enter(1)} -> lost; c1 connects s1; c1 getChildren /q; ${write(1)}`,
    { hasAllRequests: true },
  ],
  ["nobody, for one of two paths", "unknown", `${take(1)}; ${write(1)}`, { guards: ["/s", "/typo"] }],
])("a guarded write by %s: %s", (_, expected, script, options) => {
  const [, verdict] = evaluate(script, { guards: ["/s"], ...options });
  assertWellFormed(verdict!);
  expect(verdict?.verdict).toBe(expected);
});

test.each([
  ["a failover", "holds", split(1, 3000, 3000, 3000)],
  ["a frozen server", "holds", split(1, 60_000, 1)],
  ["a split ensemble", "unknown", split(1, 5000, 5000, 5000)],
])("one-epoch: %s: %s", (_, expected, script) => {
  const verdicts = checkZookeeper(eventsOf(script), { partial: { hasOneClock: true } });
  expect(verdicts.find(({ name }) => name === "one-epoch")?.verdict).toBe(expected);
});

test("a split ensemble and a stranger's write have one finding each", () => {
  const epochs = checkZookeeper(eventsOf(split(1, 5000, 5000, 5000)), {
    partial: { hasOneClock: true },
  }).find(({ name }) => name === "one-epoch");
  expect(epochs?.findings).toMatchObject([{ kind: "two-epochs", details: { epochs: [1, 2] } }]);
  const [, writes] = evaluate(`${take(1)}; ${write(2)}`, { guards: ["/s"] });
  expect(writes?.findings).toMatchObject([{ kind: "unguarded-write", session: "0x2", path: "/l" }]);
});

test.each([
  [1, "holds"],
  [2, "violated"],
])("if client 1 has the lock, a guarded setACL by client %i is %s", (client, expected) => {
  const [, writes] = evaluate(`${take(1)}; ${write(1)}; c${client} setACL /s acl=open`, { guards: ["/s"] });
  expect(writes).toMatchObject({ verdict: expected, coverage: { examined: 2 } });
});

test("the verdicts count what they forgive", () => {
  expect(evaluate(`${stolen}; c1 ping`)[0]?.tolerated).toEqual({ "reads in flight at a takeover": 1 });
  const [, writes] = evaluate(`c1 create /s/a; ${take(1)}; ${write(1)}; ${write(2)} -> lost`, {
    guards: ["/s"],
  });
  expect(writes).toMatchObject({
    tolerated: { "creates by others than the owner": 1 },
    coverage: { examined: 1, skipped: 2 },
  });
});

test("the implied claims name owners, and no waiter", () => {
  const events = eventsOf(`${join(1)}; ${join(2)}; ${join(3)}; c1 expires; c2 getChildren /q`);
  const tenures = tenuresIn(withImpliedClaims(events, { election: "/q" }));
  expect(tenures.map(({ session, end }) => [session, end !== undefined])).toEqual([
    ["0x1", true],
    ["0x2", false],
  ]);
});

/**
 * The twin knows the queue. It returns the script, and the zxids' counters of the writes by others than the
 * owner.
 */
function simulate(
  isQueue: boolean,
  moves: readonly (readonly [number, boolean, boolean])[],
  isPartial: boolean,
) {
  const queue: { client: number; znode: string }[] = [];
  const wrong: number[] = [];
  let created = 0;
  const steps = moves.map(([client, writes, isUnseen], turn) => {
    const at = queue.findIndex((each) => each.client === client);
    let step = write(client);
    if (writes && at !== 0) wrong.push(turn + 3);
    if (!writes && at >= 0) step = `c${client} delete ${queue.splice(at, 1)[0]!.znode}`;
    else if (!writes) {
      step = isQueue ? join(client) : take(client);
      if (isQueue || queue.length === 0) queue.push({ client, znode: isQueue ? candidate(created++) : "/l" });
    }
    if (!isPartial || !isUnseen) return step;
    return `c${client} ping; c${client} disconnects; unseen ${step.split("; ")[0]}; c${client} connects s${client}`;
  });
  return { script: steps.join("; "), wrong };
}

test("whole traffic shows exactly the wrong writes, and a part of it accuses nobody falsely", async () => {
  const moves = fc.array(fc.tuple(fc.integer({ min: 1, max: 3 }), fc.boolean(), fc.boolean()), {
    maxLength: 25,
    size: "max",
  });
  await fc.assert(
    fc.property(fc.boolean(), moves, fc.boolean(), (isQueue, chosen, isPartial) => {
      const { script, wrong } = simulate(isQueue, [[1, false, false], ...chosen], isPartial);
      const [owners, writes] = evaluate(script, { guards: ["/s"] });
      const found = writes!
        .findings!.filter(({ severity }) => severity === "violation")
        .map(({ zxid }) => zxid! % 2 ** 32);
      expect(owners?.findings).toEqual([]);
      expect(wrong).toEqual(isPartial ? expect.arrayContaining(found) : found);
    }),
    { numRuns: 300 },
  );
});
