import { expect, onTestFinished, test, vi } from "vitest";
import type { ConnectResult } from "../../cluster.ts";
import { HandshakeLimit } from "./handshake-limit.ts";

/** How many of 50 clients reach a server within their second, if each handshake ends at once in this way. */
async function handshakesWith(failure: "closed" | "expired"): Promise<number> {
  const limit = new HandshakeLimit();
  const handshake = vi.fn(async (): Promise<ConnectResult> => ({ connected: false, failure, reason: "" }));
  const results = Promise.all(Array.from({ length: 50 }, () => limit.inTurn(1000, handshake)));
  await vi.runAllTimersAsync();
  const refused = (await results).filter((result) => !result.connected && result.failure === "refused");
  expect(refused.length + handshake.mock.calls.length).toBe(50);
  return handshake.mock.calls.length;
}

test("a server that does not serve gets few handshakes, and one that answers gets all", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  expect(await handshakesWith("closed")).toBe(8);
  expect(await handshakesWith("expired")).toBe(50);
});
