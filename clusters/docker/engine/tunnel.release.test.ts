import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ask, connect, inside } from "../../testing/docker-driver.ts";
import { dockerForTests } from "../../testing/docker.ts";
import { createDockerCluster, type DockerCluster } from "../docker-cluster.ts";
import { connectEngine } from "./engine.ts";
import { imageOfRelease } from "../images/server-image.ts";
import { createProgramContainer, startSide } from "../program-container.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("through the Engine"), () => {
  const release = "3.9.5";
  const session = { server: "s1", sessionTimeoutMs: 4000 };
  let cluster: DockerCluster;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-tls-"));
    const store = join(folder, "server.pem");
    const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=zk".split(" ");
    execFileSync("openssl", [...request, "-keyout", store, "-out", store], { stdio: "ignore" });
    const settings = {
      secureClientPort: 2281,
      serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
      "ssl.keyStore.location": store,
      "ssl.trustStore.location": store,
    };
    cluster = await createDockerCluster({ release, servers: 1, settings });
    await cluster.start().finally(() => rmSync(folder, { recursive: true }));
  });
  afterAll(() => cluster?.stop());

  test("our client speaks TLS", async () => {
    const client = await connect(cluster);
    const data = "x".repeat(900_000);
    await ask(client, { op: "setData", path: "/", data, version: -1 });
    expect(await ask(client, { op: "getData", path: "/" })).toMatchObject({ result: { data } });
    expect(await inside(cluster, "s1", "side", "ss -tn state established")).toContain(":2281");
  });

  test("a program in a container reaches the server by a port of this machine", async () => {
    const { port } = cluster.endpoints().get("s1")!;
    const container = await createProgramContainer(
      {
        image: await imageOfRelease(await connectEngine(), release, () => {}),
        command: `bash -c 'exec 3<>/dev/tcp/127.0.0.1/${port} && printf ruok >&3 && cat <&3'`,
        environment: {},
      },
      await startSide({ ports: [port] }),
    );
    const program = await container.start();
    expect(String(await once(program.stdout, "data"))).toBe("imok");
    expect(await program.ended).toBe("exit code 0");
    await container.remove();
  });

  test("a dead server refuses a connection, so the handshake cannot have arrived", async () => {
    await cluster.apply({ kind: "kill", servers: ["s1"] });
    expect(await cluster.connect(session)).toMatchObject({ failure: "refused" });
  });

  test("a broken tunnel is an error of the run, and not the server's silence", async () => {
    await inside(cluster, "s1", "clients", "pkill node");
    await expect
      .poll(() => cluster.connect(session).catch((error: unknown) => error))
      .toMatchObject({ code: "tunnel" });
  });
});
