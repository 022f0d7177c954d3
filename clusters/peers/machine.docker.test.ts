import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { connectEngine, dockerfileStageImage } from "../docker/index.ts";
import { dockerForTests } from "../testing/index.ts";
import { containerMachine } from "./container-machine.ts";
import { localMachine } from "./local-machine.ts";
import type { Machine, OpenMachine } from "./machine.ts";

const docker = await dockerForTests();

/** Prints a line from the offered port, its own port and a line of its input. Then it greets one connection. */
const program = `import java.io.*; import java.net.*;
class Probe {
  static String line(InputStream in) throws IOException { return new BufferedReader(new InputStreamReader(in)).readLine(); }
  public static void main(String[] args) throws Exception {
    System.out.println(line(new Socket("127.0.0.1", Integer.parseInt(args[0])).getInputStream()));
    ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    System.out.println(server.getLocalPort());
    System.out.println(line(System.in));
    try (Socket socket = server.accept()) { socket.getOutputStream().write("from Java".getBytes()); }
    server.close();
    System.out.println("closed");
    Thread.sleep(Long.MAX_VALUE);
  }
}`;

async function checkFiles(machine: Machine): Promise<void> {
  const folder = `${machine.folder}/s1`;
  const log = Buffer.from(Array.from({ length: 300_000 }, (_, at) => at % 251));
  const files = new Map([
    ["myid", Buffer.from("1")],
    ["version-2/empty", Buffer.alloc(0)],
    ["version-2/log.1", log],
  ]);
  await machine.write(folder, files);
  await machine.write(`${folder}-empty`, new Map());
  expect(await Promise.all([machine.read(folder), machine.read(`${folder}-empty`)])).toEqual([
    files,
    new Map(),
  ]);
  await machine.remove(folder);
  await expect(machine.read(folder)).rejects.toThrow("ENOENT");
}

async function checkConnections(machine: Machine, offeredPort: number): Promise<void> {
  await machine.write(machine.folder, new Map([["Probe.java", Buffer.from(program)]]));
  const probe = machine.java(["Probe.java", String(offeredPort)]);
  onTestFinished(() => probe.kill());
  probe.input.write("typed\n");
  const lines = createInterface({ input: probe.outputs[0]! })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<unknown> => (await lines.next()).value;
  expect(await nextLine()).toBe("from Node");
  const port = Number(await nextLine());
  expect(await nextLine()).toBe("typed");
  expect(await text(machine.dial(port))).toBe("from Java");
  expect(await nextLine()).toBe("closed");
  await expect(once(machine.dial(port), "connect")).rejects.toThrow(/refused/i);
  probe.kill();
  await probe.ended;
}

async function checkMachine(open: OpenMachine): Promise<Machine> {
  const server = createServer((socket) => socket.on("error", () => {}).end("from Node\n"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const machine = await open([port]);
  try {
    expect(await text(machine.java(["-version"]).outputs[1]!)).toMatch(/version "\d+/);
    await checkFiles(machine);
    await checkConnections(machine, port);
    // This one would wait for its input for ever.
    const killedAtOnce = machine.java(["Probe.java", String(port)]);
    killedAtOnce.kill();
    await killedAtOnce.ended;
  } finally {
    await machine.close();
  }
  return machine;
}

describe("this machine", () => {
  it("runs Java, keeps files, and connects both ways", async () => {
    const machine = await checkMachine(async () => localMachine([], "byteman.jar"));
    await expect(machine.read(machine.folder)).rejects.toThrow("ENOENT");
  });
});

describe.skipIf(docker.reason !== undefined)(docker.title("a machine in a container"), () => {
  it("runs Java, keeps files, and connects both ways", async () => {
    const image = await dockerfileStageImage(await connectEngine(), "tools", () => {});
    const machine = await checkMachine((ports) => containerMachine(image, [], import.meta.filename, ports));
    await expect(machine.read(machine.folder)).rejects.toThrow("it has ended");
  });
});
