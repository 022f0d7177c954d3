import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import {
  closed,
  create,
  expectNamed,
  expectRecovery,
  expectSuccess,
  netty,
  nullPointer,
  probe,
  session,
  startAll,
  trySession,
} from "../testing/experiments.ts";
import { freePort, host, localServers } from "../testing/local-servers.ts";

/* What clients experience when the code that handles their connections throws a NullPointerException. */

/** A server ends a connection without a session after 10 to 20 s. */
const hangMs = 30_000;

test.for([
  ["3.10.0", "NIO"],
  ["3.10.0", "Netty"],
  ["3.4.14", "NIO"],
] as const)("ZOOKEEPER-5051 on %s with %s: a probe at the start hangs", async ([release, factory]) => {
  const [server] = await localServers({
    release,
    voters: 1,
    settings: () => ["maxClientCnxns=3", ...(factory === "Netty" ? [netty] : [])],
    holds: { start: { method: "server.ZooKeeperServer.startdata" } },
  });
  server.arm("start");
  server.start();
  await server.holds("start");
  const probes = await Array.fromAsync([1, 2, 3, 4], async () => {
    const each = probe(server.port, "srvr");
    await expect.poll(() => each.answer).toContain("not currently serving");
    return each;
  });
  const early = await trySession(server, { connectTimeoutMs: 5000 });
  expect(early).toMatchObject({ failure: factory === "NIO" ? "timeout" : "closed" });
  server.release();

  // More connections hang than maxClientCnxns allows, so they do not count.
  await expectRecovery(server);
  await sleep(hangMs);
  const descriptors = server.descriptors;
  expect(probes.filter(({ isClosed }) => isClosed)).toEqual([]);
  for (const each of probes) each.hangUp();
  await sleep(2000);
  // NIO no longer watches these sockets, and never closes them.
  expect(descriptors - server.descriptors).toBe(factory === "NIO" ? 0 : probes.length);
  await expectNamed(server, "ZOOKEEPER-5051");
});

test.for([
  ["3.6.3", ""],
  ["3.6.4", "imok"],
] as const)("ZOOKEEPER-3988 on %s: without a quorum, ruok gets '%s'", async ([release, answer]) => {
  const [server, other] = await localServers({
    release,
    voters: 2,
    settings: () => [netty, "maxClientCnxns=3"],
  });
  server.start();
  await server.logs("New election");
  for (let attempt = 0; attempt < 10; attempt++) {
    const each = probe(server.port, "ruok");
    await closed(each);
    expect(each.answer).toBe(answer);
  }
  expect(server.log.includes(nullPointer)).toBe(answer === "");

  other.start();
  await expectRecovery(server);
  if (answer === "") await expectNamed(server, "ZOOKEEPER-3988");
});

test("connection-count: a connection at the end of a term is closed, and the next one gets its answer", async () => {
  const [server, leader] = await localServers({
    release: "3.10.0",
    voters: 2,
    settings: () => [netty],
    holds: {
      count: {
        method: "server.NettyServerCnxnFactory$CnxnChannelHandler.channelActive",
        at: "AT INVOKE isLoopbackAddress",
      },
    },
  });
  await startAll([server, leader]);
  server.arm("count");
  const late = probe(server.port, "ruok");
  await server.holds("count");
  const from = server.log.length;
  await leader.kill();
  await server.logs("New election", from);
  server.release();
  await server.logs(nullPointer);

  await closed(late);
  const next = probe(server.port, "ruok");
  await closed(next);
  expect([late.answer, next.answer]).toEqual(["", "imok"]);
  leader.start();
  await expectRecovery(server);
  await expectNamed(server, "connection-count");
});

test("handshake-count: each failed TLS handshake is closed, and leaves nothing behind", async () => {
  const { settings, tls } = makeKeys();
  const port = await freePort();
  const secure = [`secureClientPortAddress=${host}`, `secureClientPort=${port}`, "maxClientCnxns=3"];
  const [server, other] = await localServers({
    release: "3.10.0",
    voters: 2,
    settings: (id) => (id === 1 ? [netty, ...secure, ...settings] : []),
    holds: {
      refuse: {
        method: "server.auth.X509AuthenticationProvider.handleAuthentication",
        action: "return org.apache.zookeeper.KeeperException$Code.AUTHFAILED",
      },
    },
  });
  server.start();
  await server.logs("New election");
  const failures: readonly (() => Promise<void>)[] = [
    () => closed(probe(port, "This is not a record of TLS.")),
    async () => {
      const result = await trySession(server, { port, tls: { ca: tls.ca } });
      expect(result).toMatchObject({ failure: "closed" });
    },
    async () => {
      server.arm("refuse");
      expect(await trySession(server, { port, tls })).toMatchObject({ failure: "closed" });
    },
    // Netty gives a handshake 10 s.
    () => closed(probe(port, ""), 20_000),
  ];
  const fail = async (failure: () => Promise<void>): Promise<void> => {
    const from = server.log.length;
    await failure();
    await server.logs(nullPointer, from);
  };
  // The first ones open files, for the classes of TLS.
  for (const failure of failures.slice(0, -1)) await fail(failure);
  const descriptors = server.descriptors;
  for (const failure of failures) await fail(failure);
  await expect.poll(() => server.descriptors).toBeLessThanOrEqual(descriptors);

  other.start();
  await server.serves();
  await expectSuccess(await session(server, { port, tls }), create("/retried"));
  await expectNamed(server, "handshake-count");
});

/** One key for the server and its clients. */
function makeKeys(): { settings: readonly string[]; tls: { ca: Buffer; pfx: Buffer; passphrase: string } } {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-keys-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [path, passphrase] = [join(folder, "key.p12"), "password"];
  const store = ["-keystore", path, "-storepass", passphrase];
  const key = ["-keyalg", "EC", "-dname", "CN=localhost", "-ext", `san=ip:${host}`];
  execFileSync("keytool", ["-genkeypair", ...key, ...store], { stdio: "pipe" });
  const ca = execFileSync("keytool", ["-exportcert", "-rfc", ...store]);
  writeFileSync(join(folder, "trusted.pem"), ca);
  const settings = [
    `ssl.keyStore.location=${path}`,
    `ssl.keyStore.password=${passphrase}`,
    `ssl.trustStore.location=${join(folder, "trusted.pem")}`,
  ];
  return { settings, tls: { ca, pfx: readFileSync(path), passphrase } };
}

test("empty-accept: the exception recurs until the next connection, and all clients are served", async () => {
  const method = "server.NIOServerCnxnFactory.run";
  const [server] = await localServers({
    release: "3.4.14",
    voters: 1,
    holds: {
      select: { method, at: "AT INVOKE select" },
      // The server shuffles its keys. This is one of the possible orders.
      round: {
        method,
        at: "AFTER INVOKE shuffle",
        action: `java.util.Collections.swap($selectedList, 0, $selectedList.indexOf($0.ss.keyFor($0.selector)));
          System.in.read()`,
      },
    },
  });
  await startAll([server]);
  const bystander = await session(server);
  const expiring = await session(server, { sessionTimeoutMs: 8000 });
  server.arm("select");
  await server.holds("select");

  // One round has a new connection and a request, whose session expires meanwhile.
  void expiring.request({ op: "exists", path: "/" });
  const arriving = session(server);
  await sleep(500);
  const from = server.log.length;
  server.arm("round");
  server.release();
  await server.holds("round");
  await server.logs("Closed socket connection", from);
  server.release();
  await server.logs(nullPointer);

  const exceptions = (): number => server.log.split(nullPointer).length - 1;
  const newcomer = await arriving;
  for (let at = 0; at < 100; at++) await expectSuccess(at % 2 ? bystander : newcomer, create(`/${at}`));
  expect(exceptions()).toBeGreaterThan(100);

  await expectRecovery(server);
  const total = exceptions();
  for (let at = 100; at < 200; at++) await expectSuccess(bystander, create(`/${at}`));
  expect(exceptions()).toBe(total);
  await expectNamed(server, "empty-accept");
});
