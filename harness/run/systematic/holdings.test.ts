import { expect, test } from "vitest";
import { Holdings } from "./holdings.ts";

test.each([
  ["/lock/n-1", true],
  ["/zookeeper/config", false],
])("a watch on %s can wake a waiter: %s", (path, canWake) => {
  const holdings = new Holdings();
  holdings.observe({ process: 0, type: "ok", f: "getData", value: { path, watch: true } });
  expect(holdings.isListening).toBe(canWake);
});
