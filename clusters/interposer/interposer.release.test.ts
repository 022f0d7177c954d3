import { expect, test } from "vitest";
import { createDockerCluster } from "../docker/docker-cluster.ts";
import { inside, until } from "../testing/docker-driver.ts";
import { dockerForTests } from "../testing/docker.ts";

const docker = await dockerForTests();

/**
 * The kernel asks whether a server listens before it delivers a connection. A server that begins to listen
 * between the two must not receive a connection that bypasses the interposer. The window lasts microseconds
 * and was hit once in a few thousand connections, so this test checks where a connection goes when nothing is
 * listening.
 */
test.skipIf(docker.reason !== undefined)(
  docker.title("a connection that comes just before a server listens cannot reach it past the interposer"),
  async () => {
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 2 });
    await cluster.prepare(["hold"]);
    try {
      await cluster.start();
      const address = await inside(cluster, "s1", "side", "hostname -i");
      const dial = (port: number): Promise<string> =>
        inside(
          cluster,
          "s2",
          "side",
          `perl -e 'use Socket; socket(S, AF_INET, SOCK_STREAM, 0);
            print connect(S, pack_sockaddr_in(${port}, inet_aton("${address}"))) ? "accepted" : "$!";
            $SIG{PIPE} = "IGNORE"; syswrite(S, "test")'`,
        );
      await cluster.apply({ kind: "kill", servers: ["s1"] });
      for (const port of [2888, 3888]) {
        expect(await dial(port)).toBe("Connection refused");
        // Server 2 also connects to the election port, so the listener waits for our own connection.
        const listening = inside(
          cluster,
          "s1",
          "side",
          `perl -e 'use Socket; socket(S, AF_INET, SOCK_STREAM, 0); setsockopt(S, SOL_SOCKET, SO_REUSEADDR, 1);
            bind(S, pack_sockaddr_in(${port + 20_000}, INADDR_ANY)) or die; listen(S, 1);
            alarm 20; do { accept(C, S); sysread(C, $said, 4) } until $said eq "test"; print "arrived"'`,
        );
        await until(async () => (await dial(port)) === "accepted", `way from ${port} to a port of no server`);
        expect(await listening).toBe("arrived");
      }
    } finally {
      await cluster.stop();
    }
  },
);

/** Sends zeros to a quorum port until nothing has been taken for two seconds, and prints how many it sent. */
const sendUntilBlocked = (address: string): string =>
  `perl -e 'use Socket; socket(S, AF_INET, SOCK_STREAM, 0);
    until (connect(S, pack_sockaddr_in(2888, inet_aton("${address}")))) { sleep 1; socket(S, AF_INET, SOCK_STREAM, 0) }
    $SIG{ALRM} = sub { print $sent; exit };
    while (1) { alarm 2; $sent += syswrite(S, "\\0" x 1000) }'`;

test.skipIf(docker.reason !== undefined)(
  docker.title("with small buffers, a sender soon blocks if the server behind the interposer does not read"),
  async () => {
    const randomSetup = { settings: {}, jvmFlags: [], deployment: { socketBufferBytes: 4096 } };
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 2, randomSetup });
    await cluster.prepare(["hold"]);
    try {
      await cluster.start();
      const [leader] = [...(await cluster.roles())].find(([, role]) => role === "leader")!;
      const follower = cluster.servers.find((server) => server !== leader)!;
      const address = await inside(cluster, leader, "side", "hostname -i");
      await cluster.apply({ kind: "pause", servers: [leader] });
      const sentBytes = Number(await inside(cluster, follower, "side", sendUntilBlocked(address)));
      expect(sentBytes).toBeGreaterThan(4096);
      expect(sentBytes).toBeLessThan(50_000);
    } finally {
      await cluster.stop();
    }
  },
);
