/* The situations in which an operator may ask whether a server can be stopped. */
import * as fc from "fast-check";
import { type ServerProcesses, ports, within } from "./server-processes.ts";

/** Numbers that choose a server are taken modulo the number of servers. */
export interface Situation {
  readonly release: string;
  readonly voters: number;
  readonly observers: number;
  readonly hasObserverMasters: boolean;
  readonly votes: "equal" | "weights" | "groups";
  readonly weights: readonly number[];
  /** The first two use reconfig. The others are rolling restarts, of which `restarts` are done. */
  readonly change: "none" | "remove" | "join" | "add" | "grow" | "shrink" | "replace" | "reweigh" | "mistype";
  readonly restarts: number;
  readonly startsNewServers: boolean;
  readonly faults: readonly { readonly kind: "dead" | "frozen" | "loading"; readonly server: number }[];
  /** By id. */
  readonly whitelists: readonly string[];
  readonly leaderServes: boolean;
  readonly asksAdminServers: boolean;
  /** With `asksAdminServers`: the servers that are asked at their client port all the same, by id. */
  readonly asksClientPort: readonly boolean[];
  readonly omitted: readonly number[];
  readonly secondName: number | undefined;
  /** True if the operator uses --equal-votes and --voters, as far as they are true. */
  readonly states: boolean;
  readonly isBusy: boolean;
}

const idsMax = 7;
const forEachId = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<readonly T[]> =>
  fc.array(value, { minLength: idsMax + 1, maxLength: idsMax + 1 });
const server = fc.nat(419);
const withConf = fc.constantFrom("*", "srvr,mntr,conf", "srvr,conf");
const anyWhitelist = fc.oneof(withConf, fc.constantFrom("srvr,mntr", "srvr,mntr", "srvr"));

const ensemble = {
  release: fc.constantFrom("3.10.0", "3.10.0", "3.8.7"),
  voters: fc.constantFrom(2, 3, 3, 3, 4, 5, 5),
  observers: fc.constantFrom(0, 0, 1),
  hasObserverMasters: fc.boolean(),
  votes: fc.constantFrom("equal", "equal", "equal", "weights", "groups"),
  weights: forEachId(fc.constantFrom(0, 1, 1, 2, 3)),
  restarts: fc.integer({ min: 1, max: 3 }),
  startsNewServers: fc.boolean(),
  isBusy: fc.boolean(),
  asksClientPort: forEachId(fc.constantFrom(false, false, true)),
};

const healthy: fc.Arbitrary<Situation> = fc.record({
  ...ensemble,
  change: fc.constant("none"),
  faults: fc.constant([]),
  whitelists: forEachId(withConf),
  leaderServes: fc.constant(true),
  asksAdminServers: fc.constant(false),
  omitted: fc.constant([]),
  secondName: fc.constant(undefined),
  states: fc.constant(false),
});

const troubled: fc.Arbitrary<Situation> = fc.record({
  ...ensemble,
  change: fc.constantFrom(
    "none",
    "none",
    "none",
    "remove",
    "join",
    "add",
    "grow",
    "shrink",
    "replace",
    "reweigh",
    "mistype",
  ),
  faults: fc.array(fc.record({ kind: fc.constantFrom("dead", "frozen", "loading"), server }), {
    maxLength: 2,
  }),
  whitelists: fc.oneof(forEachId(withConf), forEachId(withConf), forEachId(anyWhitelist)),
  leaderServes: fc.constantFrom(true, true, true, true, true, false),
  asksAdminServers: fc.constantFrom(false, false, false, true),
  omitted: fc.oneof(fc.constant([]), fc.array(server, { minLength: 1, maxLength: 2 })),
  secondName: fc.option(server, { nil: undefined, freq: 2 }),
  states: fc.boolean(),
});

export const situations: fc.Arbitrary<Situation> = fc.oneof(healthy, troubled, troubled, troubled);

/** All servers run and are given once, with conf allowed. */
export function isHealthy(situation: Situation): boolean {
  const { change, faults, whitelists, leaderServes, asksAdminServers, omitted, secondName } = situation;
  const isPlain = change === "none" && leaderServes && !asksAdminServers && secondName === undefined;
  return (
    isPlain && faults.length + omitted.length === 0 && whitelists.every((words) => /conf|\*/.test(words))
  );
}

export function hasEqualVotes({ votes, change }: Situation): boolean {
  return votes === "equal" && change !== "reweigh";
}

export function range(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

/** The observer has the last id, so that new voters can follow the old ones. */
const observerId = idsMax + 1;

/** The line of the server `mistyped` has a host at which nobody listens. */
function memberLines(
  situation: Situation,
  voters: readonly number[],
  servers: ServerProcesses,
  mistyped: number | undefined,
): string[] {
  const { observers, votes, weights } = situation;
  const lines = [...voters, ...(observers > 0 ? [observerId] : [])].map((id) => {
    const role = id === observerId ? "observer" : "participant";
    const host = servers.hostOf(id === mistyped ? 99 : id);
    return `server.${id}=${host}:${ports.quorum}:${ports.election}:${role};${host}:${ports.client}`;
  });
  if (votes === "equal") return lines;
  const groups = Map.groupBy(voters, (id) => (votes === "groups" ? 1 + (id % 3) : 1));
  return [
    ...lines,
    ...[...groups].map(([group, ids]) => `group.${group}=${ids.join(":")}`),
    // One voter at least needs a weight.
    ...voters.map((id, at) => `weight.${id}=${Math.max(weights[id]!, at === 0 ? 1 : 0)}`),
  ];
}

/** Starts the ensemble, and begins its change of members. Returns the ids of all servers that now run. */
export async function build(drawn: Situation, servers: ServerProcesses): Promise<readonly number[]> {
  const { voters: count, change, restarts, startsNewServers } = drawn;
  const configure = (id: number, voters: readonly number[], situation = drawn, mistyped?: number): void =>
    servers.configure(id, [
      ...memberLines(situation, voters, servers, mistyped),
      `4lw.commands.whitelist=${drawn.whitelists[id % idsMax]}`,
      `admin.enableServer=${drawn.asksAdminServers}`,
      `reconfigEnabled=${change === "remove" || change === "join"}`,
      `leaderServes=${drawn.leaderServes ? "yes" : "no"}`,
      ...(drawn.hasObserverMasters && drawn.observers > 0 ? [`observerMasterPort=${ports.observers}`] : []),
    ]);
  const old = range(1, count);
  for (const id of [...old, ...(drawn.observers > 0 ? [observerId] : [])]) {
    configure(id, old);
    servers.start(id);
  }
  if (!(await settle(drawn, servers, 120_000))) throw new Error("the ensemble did not start");

  if (change === "remove") {
    // Servers refuse this with weights, or if too few voters remain. That is a situation too.
    const leaving = old.slice(0, Math.min(2, restarts)).join();
    await servers.acknowledges({ op: "reconfig", joining: null, leaving, members: null, version: -1 }, [
      count,
    ]);
  } else if (change === "join") {
    configure(count + 1, [...old, count + 1]);
    servers.start(count + 1);
  } else if (change !== "none") {
    const voters = {
      add: range(1, count + 1),
      grow: range(1, count + 2),
      shrink: range(1, Math.max(2, count - 2)),
      replace: range(2, count + 1),
      reweigh: old,
      mistype: old,
    }[change];
    const votes =
      change === "reweigh" ? ({ votes: "weights", weights: drawn.weights.toReversed() } as const) : {};
    const restarted = voters.filter((id) => old.includes(id)).slice(0, restarts);
    for (const id of [...restarted, ...(startsNewServers ? voters.filter((id) => id > count) : [])]) {
      await servers.kill(id);
      configure(id, voters, { ...drawn, ...votes }, change === "mistype" ? 1 + (id % count) : undefined);
      servers.start(id);
      await settle(drawn, servers, 5000);
    }
  }
  return servers.awake.toSorted((a, b) => a - b);
}

/** Waits until all servers that are awake serve. During a change of members, some never do. */
export function settle(
  { leaderServes }: Situation,
  servers: ServerProcesses,
  limitMs: number,
): Promise<boolean> {
  return within(limitMs, async () => {
    const responses = await Promise.all(servers.awake.map((id) => servers.srvr(id)));
    const refusals = responses.filter((response) => !response.includes("Mode: "));
    return refusals.length === (leaderServes ? 0 : 1) && !refusals.includes("") && servers.writes();
  });
}

/** Freezes come last, so that the others have not noticed them when the operator asks. */
export async function injectFaults(
  { faults }: Situation,
  ids: readonly number[],
  servers: ServerProcesses,
): Promise<void> {
  for (const { kind, server: number } of faults.filter((fault) => fault.kind !== "frozen")) {
    const id = ids[number % ids.length]!;
    await servers.kill(id);
    if (kind === "dead") continue;
    servers.startStuck(id);
    await within(20_000, async () => (await servers.srvr(id)) !== "");
  }
  await within(5000, () => servers.writes());
  for (const { kind, server: number } of faults)
    if (kind === "frozen") servers.freeze(ids[number % ids.length]!);
}
