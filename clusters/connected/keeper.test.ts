import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ClusterClient, ConnectResult, RequestOutcome } from "../cluster.ts";
import { Keeper } from "./keeper.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const expired: ConnectResult = { connected: false, failure: "expired", reason: "the session has expired" };
const created = { outcome: "answered", response: { error: null } } as RequestOutcome;
const lost: RequestOutcome = { outcome: "unknown", reason: "the connection broke", xid: 1 };

/** A connection on which every request has this outcome. It breaks if a request is not answered. */
function connection(outcome: RequestOutcome) {
  const state = {
    connected: true,
    requestCount: 0,
    async request(): Promise<RequestOutcome> {
      state.requestCount++;
      state.connected = outcome.outcome === "answered";
      return outcome;
    },
    async close(): Promise<void> {
      state.connected = false;
    },
  };
  const result: ConnectResult = { connected: true, client: state as unknown as ClusterClient };
  return { state, result };
}

/** A keeper whose first connection has broken. Its next dials get these results. */
async function disconnectedKeeper(...results: (ConnectResult | Promise<ConnectResult>)[]): Promise<Keeper> {
  const first = connection(created);
  const dials = [first.result, ...results];
  const keeper = await Keeper.open(["s1"], async () => await dials.shift()!);
  keeper.keepAlive("/run/running");
  first.state.connected = false;
  return keeper;
}

test("creates the marker again if the connection broke during the first attempt", async () => {
  const resumed = connection(created);
  const keeper = await disconnectedKeeper(expired, connection(lost).result, resumed.result);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(resumed.state.requestCount).toBe(1);
  await keeper.close();
});

test("closes a connection that was still being opened when the keeper was closed", async () => {
  const late = connection(created);
  const slowDial = new Promise<ConnectResult>((resolve) => setTimeout(() => resolve(late.result), 2000));
  const keeper = await disconnectedKeeper(slowDial);
  await vi.advanceTimersByTimeAsync(1000);
  const closing = keeper.close();
  await vi.advanceTimersByTimeAsync(10_000);
  await closing;
  expect(late.state.connected).toBe(false);
});
