import { afterEach, expect, test, vi } from "vitest";
import { consulClient } from "./consul.ts";

afterEach(() => vi.unstubAllGlobals());

/** Takes a free lock with the session "ours". The read after that finds this holder, with the index 7. */
function lockAndFind(holder: string) {
  const responses = [[{ LockIndex: 5 }], { ID: "ours" }, true, [{ LockIndex: 7, Session: holder }], true];
  vi.stubGlobal("fetch", async () => Response.json(responses.shift()));
  const options = { servers: ["127.0.0.1:1"], addresses: [], firstServer: 0, name: "c1", sessionMs: 10_000 };
  return consulClient({ ...options, settings: {} }).lock!();
}

test("the token of a lock is its index", async () => {
  expect(await lockAndFind("ours")).toMatchObject({ token: 7 });
});

test("a client that has lost the lock already does not take the next holder's token", async () => {
  expect(await lockAndFind("theirs")).toBeUndefined();
});
