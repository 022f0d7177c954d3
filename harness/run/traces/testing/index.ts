import { expect } from "vitest";
import { buildModel, explore, traceOf, type Trace } from "../../../../checkers/models/index.ts";
import { checkEvidence, historyInMemory } from "../../../../checkers/index.ts";
import type { Cluster, ClusterClient } from "../../../../clusters/cluster.ts";
import {
  type Event,
  type Now,
  type Parameters,
  Random,
  type Successor,
  type Taken,
  successors,
} from "../../../../model/index.ts";
import { type Recipe, type TraceScript, scriptOf } from "../../../../model/recipes/index.ts";
import { serviceStepOf } from "../../../../model/recipes/service/index.ts";
import { models } from "../../../../model/registry.ts";

import { makeCluster } from "../../clusters.ts";
import { parseRunSpec } from "../../parse-spec.ts";
import { lookUpByName } from "../../../io/terminal/named.ts";
import { loadWorkload } from "../../../workloads/index.ts";
import { root } from "../../../workloads/workload.ts";
import { modelHistory, performScript } from "../perform.ts";
import { compareWithModel } from "../same-history.ts";
import { scriptOfPath } from "../trace-workload.ts";
import { evidenceOfClients, runOwnChecks } from "../../../workloads/checks.ts";

const withClaims = ["leader-election", "lock", "read-write-lock"];

export const recipes: readonly string[] = [
  ...withClaims,
  "queue",
  "double-barrier",
  "configuration",
  "membership",
  "unique-ids",
];

/** Every variant of a recipe that breaks a property. */
export const mistakes: readonly (readonly [model: string, variant: string])[] = recipes.flatMap((name) =>
  Object.entries(lookUpByName("model", name, models).variants ?? {}).flatMap(([variant, { holds }]) =>
    holds === false ? [[name, variant] as const] : [],
  ),
);

/** The counterexample that `zabcheck explore` finds for a variant. */
export async function counterexampleOf(
  name: string,
  variant: string,
): Promise<{ readonly trace: Trace; readonly script: TraceScript }> {
  const definition = lookUpByName("model", name, models);
  const model = buildModel(definition, { variant });
  const { counterexample } = await explore(model, { ...definition.exploration });
  return { trace: traceOf(model, null, counterexample!), script: scriptOfPath(model, counterexample!) };
}

export async function startedCluster(kind: "embedded" | "docker"): Promise<Cluster> {
  const cluster = await makeCluster(parseRunSpec("register", { cluster: kind, seed: 1 }), () => {});
  await cluster.start();
  return cluster;
}

/**
 * Each replay of a variant's counterexample has the model's history. If it has claims, it violates the same
 * guarantee.
 */
export async function expectSameFailure(
  cluster: Cluster,
  name: string,
  variant: string,
  replays: number,
): Promise<void> {
  const { trace, script } = await counterexampleOf(name, variant);
  const inModel = await failuresIn(name, await modelHistory(script));
  expect(inModel[0]).toBe(
    withClaims.includes(name) ? `${trace.counterexample.property} violated` : undefined,
  );
  for (let replay = 0; replay < replays; replay++)
    expect(await failuresIn(name, await equalHistory(cluster, script))).toEqual(inModel);
}

/** Random paths of the correct model have the model's history, and no check fails. */
export async function expectEqualPaths(
  cluster: Cluster,
  name: string,
  count: number,
  parameters: Parameters = {},
): Promise<void> {
  for (let seed = 0; seed < count; seed++) {
    const history = await equalHistory(cluster, randomScript(name, seed, parameters));
    expect(await failuresIn(name, history), `seed ${seed}`).toEqual([]);
  }
}

const stepsMax = 60;

/**
 * A fault is possible at every step. So most steps ignore faults, or the first ones would use them all up.
 */
export function randomScript(
  name: string,
  seed: number,
  parameters: Parameters = {},
  variant?: string,
): TraceScript {
  const bounds = { "sessions-expire": 2, "connection-losses": 3, lag: 2, ...parameters };
  const model = buildModel(lookUpByName("model", name, models), {
    parameters: bounds,
    ...(variant && { variant }),
  });
  const faults = model.actions.filter(({ fault }) => fault).map((action) => action.name);
  const random = new Random(seed);
  const [states, steps] = [[model.initial[0]], [] as Taken[]];
  // A script cannot let a client miss its own write.
  const mayMissOwnWrite = (step: Successor<unknown>): boolean => {
    const last = steps.findLast(
      ({ action, parameters: [client] }) =>
        client === step.parameters[0] && ["LoseReply", "Answer"].includes(action),
    );
    const details =
      last?.action === "LoseReply"
        ? serviceStepOf(states.at(-1) as never, step.state as never, step)
        : undefined;
    return details?.action === "Answer" && details.behind > 0;
  };
  while (steps.length < stepsMax) {
    const mayFail = random.chance(0.25);
    const possible = successors(model, states.at(-1)).filter(
      (step) => (mayFail || !faults.includes(step.action)) && !mayMissOwnWrite(step),
    );
    if (possible.length === 0) break;
    const step = random.pick(possible);
    states.push(step.state);
    steps.push(step);
  }
  return scriptOf(model.recipe as Recipe, states as Now<unknown>[], steps);
}

async function failuresIn(name: string, events: readonly Event[]): Promise<readonly string[]> {
  const workload = withClaims.includes(name) ? await loadWorkload(name) : undefined;
  const history = historyInMemory(events);
  const { own } = await runOwnChecks(workload ?? {}, history);
  const { verdicts } = await checkEvidence({ ...evidenceOfClients(history, workload), own });
  return verdicts.filter(({ verdict }) => verdict !== "holds").map((each) => `${each.name} ${each.verdict}`);
}

/** Performs a script, and cleans up, so that one ensemble can serve many. */
async function equalHistory(cluster: Cluster, script: TraceScript): Promise<readonly Event[]> {
  const events: Event[] = [];
  const clients = new Map<string, ClusterClient>();
  await performScript(script, {
    servers: cluster.servers,
    async connect(options) {
      const result = await cluster.connect(options);
      if (result.connected) clients.set(result.client.credentials.session, result.client);
      return result;
    },
    record: (event) => events.push({ index: events.length, time: cluster.clock.now(), ...event }),
    sleep: (ms) => cluster.clock.sleep(ms / 10),
  });
  for (const { server, credentials } of clients.values()) {
    const result = await cluster.connect({ server, resume: credentials, sessionTimeoutMs: 40_000 });
    if (!result.connected) continue;
    await deleteAll(result.client, root);
    await result.client.close();
  }
  expect(compareWithModel(await modelHistory(script), events).evidence).toBeUndefined();
  return events;
}

async function deleteAll(client: ClusterClient, path: string): Promise<void> {
  const reply = await client.request({ op: "getChildren", path });
  if (reply.outcome !== "answered" || reply.response.error !== null) return;
  for (const child of reply.response.result.children ?? []) await deleteAll(client, `${path}/${child}`);
  await client.request({ op: "delete", path, version: -1 });
}
