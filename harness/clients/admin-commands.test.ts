import { once } from "node:events";
import { type ServerResponse, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { type AdminCall, type AdminResult, callAdmin } from "./admin-commands.ts";

async function resultOf(
  respond: (response: ServerResponse) => void,
  call: AdminCall = { command: "snapshot" },
  timeoutMs: number = 20_000,
): Promise<AdminResult> {
  const server = createServer((_, response) => respond(response)).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return callAdmin({ host: "127.0.0.1", port: (server.address() as AddressInfo).port }, call, timeoutMs);
}

const json = (status: number, text: string) => (response: ServerResponse) =>
  void response.writeHead(status, { "content-type": "application/json" }).end(text);

test.each([
  [200, '{"command":"snapshot","error":null}', { outcome: "answered" }],
  [200, '{"error":"This ZooKeeper instance is not currently serving requests"}', { outcome: "idle" }],
  [429, "{}", { outcome: "answered" }],
  [500, "{}", { failure: "status 500" }],
  [200, '{"connections":[{"error": "Exception writing"}', { failure: "a broken JSON result" }],
])("status %d with %s", async (status, text, result) => {
  expect(await resultOf(json(status, text))).toMatchObject(result);
});

test("a server must refuse a snapshot without a login", async () => {
  const call = { command: "snapshot", isStranger: true };
  expect(await resultOf(json(401, "{}"), call)).toMatchObject({ outcome: "answered" });
  expect(await resultOf(json(200, "{}"), call)).toMatchObject({ failure: "status 200 without a login" });
});

test("a command that hangs fails", async () => {
  const result = await resultOf(() => {}, { command: "dump" }, 50);
  expect(result).toMatchObject({ failure: "no response within 0.05 s" });
});
