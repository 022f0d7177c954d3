import { expect, test } from "vitest";
import type { Event, WatchEvent } from "../../../model/index.ts";
import { modelHistory, performScript } from "./perform.ts";
import { compareWithModel } from "./same-history.ts";
import { ModelService } from "./trace-service.ts";
import { randomScript } from "./testing/index.ts";

const script = randomScript("leader-election", 1, { "sessions-expire": 0, "connection-losses": 0, lag: 0 });

test.each([
  ["other session ids", /"0x([1-9])"/g, '"0xa$1"', "holds"],
  ["other zxids", /4294967/g, "8589935", "holds"],
  ["other times", /time":\d+/g, 'time":7', "holds"],
  ["two sessions with one id", /"0x3"/g, '"0x2"', "unknown"],
  ["another sequence number", /0000000001/g, "0000000007", "unknown"],
  ["another token than the czxid", /"token":/g, '"token":1', "unknown"],
  ["another Stat", /"numChildren":0/, '"numChildren":1', "unknown"],
  ["another outcome", /"ok"/, '"info"', "unknown"],
])("a history with %s", async (_, pattern, replacement, verdict) => {
  const model = await modelHistory(script);
  const real = JSON.parse(JSON.stringify(model).replace(pattern, replacement)) as Event[];
  expect(real).not.toEqual(model);
  expect(compareWithModel(model, real).verdict).toBe(verdict);
});

test("a history that ends early differs there", async () => {
  const model = await modelHistory(script);
  expect(compareWithModel(model, model.slice(0, 9)).evidence).toMatchObject({
    event: 9,
    ensemble: "nothing",
  });
});

test("servers that send no watch events stop the script, and the missing event is the first difference", async () => {
  const service = new ModelService();
  const connect = service.connect.bind(service);
  service.connect = (options) => connect({ ...options, onEvent: () => {} });
  expect(await performScript(script, service)).toContain("has not sent NodeDeleted");
  const { evidence } = compareWithModel(await modelHistory(script), service.events);
  expect(evidence).toMatchObject({ model: expect.stringContaining("watches info NodeDeleted") });
});

/** A server that answers this many syncs from its old state, whenever a commit has fired a watch. */
function laggingStage(staleSyncs: number): ModelService {
  const service = new ModelService();
  const connect = service.connect.bind(service);
  service.connect = async (options) => {
    const heldEvents: WatchEvent[] = [];
    const result = await connect({ ...options, onEvent: (event) => void heldEvents.push(event) });
    if (!result.connected) return result;

    const respond = result.client.request.bind(result.client);
    let appliedZxid = 0;
    let syncs = 0;
    result.client.request = async (request) => {
      const reply = await respond(request);
      if (reply.outcome !== "answered") return reply;
      const isStale = request.op === "sync" && heldEvents.length > 0 && syncs++ < staleSyncs;
      if (isStale) return { ...reply, response: { ...reply.response, zxid: appliedZxid } };
      appliedZxid = reply.response.zxid;
      syncs = 0;
      for (const event of heldEvents.splice(0)) options.onEvent?.(event);
      return reply;
    };
    return result;
  };
  return service;
}

test("a server that answers a sync before it has applied a commit still gives the model's history", async () => {
  const service = laggingStage(2);
  expect(await performScript(script, service)).toBeUndefined();
  expect(compareWithModel(await modelHistory(script), service.events).verdict).toBe("holds");
});

test("a server that never applies a commit stops the script", async () => {
  expect(await performScript(script, laggingStage(Infinity))).toContain("s1 has not applied zxid 1:13");
});

test("a reply that is not the one in the trace stops the script", async () => {
  expect(await performScript({ ...script, paths: [] }, new ModelService())).toContain("another reply");
});

test("random scripts have every kind of move, and replies that a commit overtakes", () => {
  const moves = Array.from({ length: 20 }, (_, seed) => randomScript("leader-election", seed).moves).flat();
  expect(new Set(moves.map((move) => (move.do === "learn" ? move.event.type : move.do))).size).toBe(9);
  expect(moves.some((move, at) => move.do === "serve" && moves[at + 1]?.do !== "learn")).toBe(true);
});
