import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { describe, expect, onTestFinished, test } from "vitest";
import { type SocketTable, lsofTable, ownerOfPeer, procTable } from "./socket-owner.ts";

/** Both ends of a new connection. */
async function connection(to = "127.0.0.1", on = to): Promise<{ client: Socket; accepted: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, on);
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, to);
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  server.close();
  onTestFinished(() => [client, accepted].forEach((socket) => socket.destroy()));
  return { client, accepted: accepted.on("error", () => {}) };
}

const hasIPv6 = Object.values(networkInterfaces()).some((each) =>
  each?.some(({ address }) => address === "::1"),
);
const routes = [["127.0.0.1", "127.0.0.1"]];
// The first of these is how Java connects.
if (hasIPv6) routes.push(["::ffff:127.0.0.1", "127.0.0.1"], ["::1", "::1"]);

describe.each([
  ["/proc", procTable],
  ["lsof", lsofTable],
])("by %s", (_, table) => {
  test.each(routes)("a connection to %s is ours", async (to, on) => {
    const { accepted } = await connection(to, on);
    expect(await ownerOfPeer(accepted, table)).toMatchObject({ uid: process.geteuid!() });
  });

  test("a client that has ended its stream, but still reads, is known", async () => {
    const { client, accepted } = await connection();
    await once(client.end("srvr"), "finish");
    expect(await ownerOfPeer(accepted, table)).toMatchObject({ uid: process.geteuid!() });
  });

  test.each(["destroy", "resetAndDestroy"] as const)("after %s, a client has no owner", async (close) => {
    const { client, accepted } = await connection();
    await once(client[close](), "close");
    expect(await ownerOfPeer(accepted, table)).toEqual({ unknown: expect.any(String) });
  });
});

test("a connection that is reset meanwhile does not get the owner of its successor", async () => {
  const { client, accepted } = await connection();
  const read: SocketTable["read"] = async () => {
    const sockets = await procTable.read();
    await once(client.resetAndDestroy(), "close");
    return sockets;
  };
  expect(await ownerOfPeer(accepted, { ...procTable, read })).toEqual({ unknown: "it has closed already" });
});

test("a table that cannot be read gives the reason", async () => {
  const { accepted } = await connection();
  const read = (): Promise<never> => Promise.reject(new Error("spawn lsof ENOENT"));
  expect(await ownerOfPeer(accepted, { ...lsofTable, read })).toEqual({ unknown: "spawn lsof ENOENT" });
});
