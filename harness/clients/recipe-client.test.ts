import { describe, expect, test } from "vitest";
import type { ZnodeRequest } from "../../model/index.ts";
import type { Decisions, RecipeEvent, RecipeRequest } from "../../model/recipes/index.ts";
import { RecipeClient } from "./recipe-client.ts";
import type { Performed, SessionOptions } from "./session.ts";
import type { Worker } from "./worker.ts";

/** A recipe that follows a script: its requests are given, and it keeps the events that it gets. */
function scripted(...requests: readonly (RecipeRequest | null)[]): {
  readonly told: RecipeEvent[];
  readonly decisions: Decisions<number>;
} {
  const told: RecipeEvent[] = [];
  return {
    told,
    decisions: {
      start: 0,
      commands: () => ["go"],
      decide(state, event) {
        told.push(event);
        return { state: state + 1, request: requests[state] ?? null };
      },
    },
  };
}

type Script = (hooks: Partial<SessionOptions>) => Performed;

/** A session with scripted outcomes, and with scripted events between operations. */
function scriptedWorker(...outcomes: readonly Script[]): {
  readonly worker: Worker;
  readonly performed: { readonly request: ZnodeRequest; readonly synced: boolean | undefined }[];
  readonly hooks: () => Partial<SessionOptions>;
} {
  let hooks: Partial<SessionOptions> = {};
  const performed: { request: ZnodeRequest; synced: boolean | undefined }[] = [];
  const session = {
    id: "0x1",
    connectedTo: "s1",
    perform: async (request: ZnodeRequest, { synced }: { synced?: boolean }): Promise<Performed> => {
      performed.push({ request, synced });
      await Promise.resolve();
      return outcomes[performed.length - 1]?.(hooks) ?? { type: "none" };
    },
  };
  let timeNs = 0;
  const clock = { now: () => (timeNs += 1e6) };
  const context = { stopping: false, cluster: { clock }, sleep: () => Promise.resolve() };
  const worker = {
    context,
    changes: {},
    session(options: Partial<SessionOptions>) {
      hooks = options;
      return session;
    },
  };
  return { worker: worker as unknown as Worker, performed, hooks: () => hooks };
}

/** A duration on the scripted clock, which advances whenever it is read. */
const soonMs = 1000;

const read: RecipeRequest = { op: "getChildren", path: "/a", watch: true, sync: true };

const event = { type: "NodeDeleted", path: "/a/b", zxid: 7 } as const;

const answered: Script = () => ({
  type: "ok",
  response: { error: null, zxid: 1, result: { children: ["b"] } },
});

describe("a recipe's client", () => {
  test("delivers events that arrive during a request after its response", async () => {
    const { told, decisions } = scripted(read);
    const { worker } = scriptedWorker((hooks) => {
      hooks.onWatch?.(event);
      expect(told.map(({ type }) => type)).toEqual(["command"]);
      return answered(hooks);
    });
    const client = new RecipeClient(worker, { decisions });
    client.command("go", "tag");
    await client.run((state) => state === 3, soonMs);
    expect(told).toEqual([
      { type: "command", command: "go", tag: "tag" },
      {
        type: "response",
        request: read,
        response: { error: null, path: "", data: "", version: -1, czxid: 0, children: ["b"] },
      },
      { type: "event", event: { type: "NodeDeleted", path: "/a/b" } },
    ]);
  });

  test("reports a lost connection once: by the outcome of a request in flight, or else at once", async () => {
    const { told, decisions } = scripted(read);
    const { worker, hooks } = scriptedWorker((own) => {
      own.onDisconnected?.();
      return { type: "info", reason: "the connection was lost" };
    });
    const client = new RecipeClient(worker, { decisions });
    client.command("go", "");
    await client.run((state) => state === 2, soonMs);
    expect(told.map(({ type }) => type)).toEqual(["command", "disconnected"]);
    hooks().onDisconnected?.();
    expect(told.map(({ type }) => type)).toEqual(["command", "disconnected", "disconnected"]);
  });

  test("reports the end of the session, and no event of it afterwards", async () => {
    const { told, decisions } = scripted(read);
    const { worker, hooks } = scriptedWorker((own) => {
      own.onWatch?.(event);
      own.onExpired?.();
      return { type: "none" };
    });
    const client = new RecipeClient(worker, { decisions });
    client.command("go", "");
    await client.run((state) => state === 2, soonMs);
    expect(told.map(({ type }) => type)).toEqual(["command", "expired"]);
    hooks().onExpired?.();
    expect(told.map(({ type }) => type)).toEqual(["command", "expired", "expired"]);
  });

  test("treats an unsent request as a lost connection, and an error as a response", async () => {
    const { told, decisions } = scripted(read, read);
    const { worker } = scriptedWorker(
      () => ({ type: "fail", error: "NoNode" }),
      () => ({ type: "fail", error: "the connection was closed before" }),
    );
    const client = new RecipeClient(worker, { decisions });
    client.command("go", "");
    await client.run((state) => state === 2, soonMs);
    expect(told.at(-1)).toEqual({ type: "response", request: read, response: { error: "NoNode" } });
    Object.assign(client.session, { connectedTo: undefined });
    await client.run((state) => state === 3, soonMs);
    expect(told.at(-1)).toEqual({ type: "disconnected" });
  });

  test("uses the client API, after a sync if the recipe wants one", async () => {
    const create = { op: "create", path: "/a/n-", data: "x", ephemeral: true, sequential: true } as const;
    const remove = { op: "delete", path: "/a/b", version: 3 } as const;
    const requests: RecipeRequest[] = [
      read,
      { ...read, op: "exists", watch: false, sync: false },
      create,
      { ...create, ephemeral: false, sequential: false },
      { op: "multi", operations: [remove, { op: "check", path: "/a", version: 0 }, create] },
    ];
    const { decisions } = scripted(...requests);
    const { worker, performed } = scriptedWorker(...requests.map(() => answered));
    const client = new RecipeClient(worker, { decisions });
    client.command("go", "");
    await client.run((state) => state === requests.length + 1, soonMs);
    const created = { op: "create", path: "/a/n-", data: "x", mode: "ephemeral-sequential" };
    expect(performed).toEqual([
      { request: { op: "getChildren", path: "/a", watch: true }, synced: true },
      { request: { op: "exists", path: "/a" }, synced: false },
      { request: created, synced: false },
      { request: { ...created, mode: "persistent" }, synced: false },
      {
        request: { op: "multi", operations: [remove, { op: "check", path: "/a", version: 0 }, created] },
        synced: false,
      },
    ]);
  });
});
