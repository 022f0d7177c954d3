import { createServer, connect, type AddressInfo, type Socket } from "node:net";
import { afterEach, expect, test } from "vitest";
import { ConnectionDecoder, Recording, ServedCluster, connectToServer } from "../../../clusters/index.ts";
import type { ZnodeRequest } from "../../../model/index.ts";
import { ClientNetwork } from "./client-network.ts";

const ending: (() => Promise<unknown> | void)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).toReversed()) await end();
});

/** A server that repeats what it hears. */
async function echo(): Promise<ClientNetwork> {
  const server = createServer((socket) => socket.on("error", () => {}).pipe(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  ending.push(() => new Promise((resolve) => server.close(resolve)));
  const { port } = server.address() as AddressInfo;
  const network = await ClientNetwork.open(new Map([["s1", { host: "127.0.0.1", port }]]));
  ending.push(() => network.close());
  return network;
}

function client(network: ClientNetwork): { readonly socket: Socket; readonly heard: () => string } {
  const socket = connect({ host: "127.0.0.1", port: Number(network.addresses.split(":")[1]) });
  let text = "";
  socket.setEncoding("utf8").on("data", (more: string) => (text += more));
  socket.on("error", () => {});
  ending.push(() => void socket.destroy());
  return { socket, heard: () => text };
}

/** Sends bytes through another network and back. Earlier bytes have then passed too, if they can. */
async function roundTrip(): Promise<void> {
  const { socket, heard } = client(await echo());
  socket.write("ping");
  await expect.poll(heard).toBe("ping");
}

test("a client that is cut off hears nothing, not even the end, until its network is back", async () => {
  const network = await echo();
  const { socket, heard } = client(network);
  socket.write("one ");
  await expect.poll(heard).toBe("one ");
  network.cut();
  socket.write("two ");
  const late = client(network);
  late.socket.write("late");
  await roundTrip();
  expect([heard(), late.heard(), socket.destroyed]).toEqual(["one ", "", false]);
  network.heal();
  await expect.poll(heard).toBe("one two ");
  await expect.poll(late.heard).toBe("late");
});

test("the other clients keep their network", async () => {
  const [one, other] = [await echo(), await echo()];
  one.cut();
  const { socket, heard } = client(other);
  socket.write("here");
  await expect.poll(heard).toBe("here");
});

test("a lost reply: the write is applied, and its client cannot know", async () => {
  const served = new ServedCluster({ seed: 1, port: 0 });
  await served.start();
  const creates: string[] = [];
  const recording = new Recording({
    record: ({ f, type }) => {
      if (f === "create") creates.push(type);
    },
  });
  const network = await ClientNetwork.open(served.endpoints(), (server) =>
    new ConnectionDecoder(recording, "c0", server).expectHandshake(),
  );
  ending.push(
    () => served.stop(),
    () => network.close(),
  );
  const port = Number(network.addresses.split(/[:,]/)[1]);
  const ask = async (request: ZnodeRequest): Promise<unknown> => {
    const connection = await connectToServer({
      server: "s1",
      host: "127.0.0.1",
      port,
      sessionTimeoutMs: 10_000,
    });
    return connection.connected && connection.client.request(request);
  };
  network.interceptors.add(({ kind, op }) => (kind === "reply" && op === "create" ? "lose" : "pass"));
  expect(await ask({ op: "exists", path: "/a" })).toMatchObject({ response: { error: "NoNode" } });
  const create = { op: "create", path: "/a", data: "", mode: "persistent" } as const;
  expect(await ask(create)).toMatchObject({ outcome: "unknown" });
  network.interceptors.clear();
  network.interceptors.add(({ kind }) => (kind === "reply" ? "delay" : "pass"));
  const again = ask(create);
  await expect.poll(() => network.hasActiveFault).toBe(true);
  expect(creates).toEqual(["invoke", "info", "invoke"]);
  network.resume();
  expect(await again).toMatchObject({ response: { error: "NodeExists" } });
  expect(creates.at(-1)).toBe("fail");
});
