import { expect, test } from "vitest";
import { buildModel, explore } from "../../checkers/models/index.ts";
import { models } from "../registry.ts";
import { type Action, type Client, disabled } from "../specification/index.ts";
import type { ServiceState } from "./service/index.ts";

type State = ServiceState<{ phase: string; token?: number }> & { resource: number };
/** It runs after each step of a client. */
type Mistake = (now: State, next: State, client: Client) => void;

const withToken =
  (wrong: (token: number) => number): Mistake =>
  (now, next, client) => {
    if (next.client[client].phase !== "leading" || now.client[client].phase === "leading") return;
    const token = wrong(next.client[client].token!);
    next.client[client] = { ...next.client[client], token };
    next.resource = Math.max(now.resource, token);
  };

const withoutSync: Mistake = (_, next, client) => {
  const request = next.request[client];
  if (request?.op === "getChildren") next.request[client] = { ...request, sync: false };
};

const ignoresDisconnection: Mistake = (now, next, client) => {
  if (next.losses === now.losses || !["leading", "holding"].includes(now.client[client].phase)) return;
  if (now.session[client] === "expired") return;
  next.client[client] = now.client[client];
  next.request[client] = null;
};

const givesUpAs =
  (phase: string): Mistake =>
  (now, next, client) => {
    if (now.client[client].phase !== "listing" || next.client[client].phase !== "creating") return;
    next.client[client] = { phase };
    next.request[client] = null;
  };

test.each([
  ["no second try after a lost create", "leader-election", "NobodyGivesUp", givesUpAs("out"), false],
  ["no second try after a lost create", "lock", "NobodyGivesUp", givesUpAs("free"), false],
  ["falling tokens", "leader-election", "Fencing", withToken((token) => 100 - token), false],
  ["equal tokens", "leader-election", "Fencing", withToken(() => 1), false],
  ["no sync after a lost create", "leader-election", "SomebodyWillLead", withoutSync, false],
  ["no sync after a lost create", "lock", "SomebodyWillHold", withoutSync, true],
  ["a claim while disconnected", "leader-election", "OneLeader", ignoresDisconnection, true],
  ["a claim while disconnected", "lock", "Exclusion", ignoresDisconnection, true],
])("%s: %s breaks %s", async (_, name, property, mistake, unreduced) => {
  const parameters = { clients: 2, "sessions-expire": 1, unreduced };
  const model = buildModel(
    models.find((each) => each.name === name)!,
    { parameters },
  );
  const actions = model.actions.map((action): Action<unknown> => ({
    ...action,
    effect(now, next, ...given) {
      if (action.effect(now, next, ...given) === disabled) return disabled;
      mistake(now as State, next as State, given[0] as Client);
    },
  }));
  const { counterexample } = await explore({ ...model, actions }, { symmetry: true, liveness: false });
  expect(counterexample?.property).toBe(property);
});
