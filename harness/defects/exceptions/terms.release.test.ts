import { expect, test } from "vitest";
import {
  closed,
  create,
  expectNamed,
  expectRecovery,
  expectSuccess,
  nullPointer,
  probe,
  session,
  startAll,
  trySession,
} from "../testing/experiments.ts";
import { type LocalServer, freePort, host, localServers } from "../testing/local-servers.ts";

/* What clients experience when a thread throws a NullPointerException at the beginning or end of a term. */

const release = "3.10.0";

/** Takes the quorum from a server, and waits until it has noticed. */
async function endTerm(server: LocalServer, voter: LocalServer): Promise<void> {
  const from = server.log.length;
  await voter.kill();
  await server.logs("New election", from);
}

async function releaseIntoException(server: LocalServer): Promise<void> {
  expect(server.log).not.toContain(nullPointer);
  server.release();
  await server.logs(nullPointer);
}

test("session-bean: the client loses its connection as all others do, and gets its next session", async () => {
  const [server, leader] = await localServers({
    release,
    voters: 2,
    holds: {
      register: { method: "server.ServerCnxnFactory.registerConnection", at: "AT INVOKE getInstance" },
    },
  });
  await startAll([server, leader]);
  server.arm("register");
  const attempt = trySession(server);
  await server.holds("register");
  await leader.kill();
  expect(await attempt).toMatchObject({ failure: "closed" });
  await releaseIntoException(server);

  leader.start();
  await expectRecovery(server);
  await expectNamed(server, "session-bean");
});

test.for([
  ["a follower", 0, 1, "FollowerRequestProcessor.run", "getFollower"],
  ["a leader", 1, 0, "ProposalRequestProcessor.processRequest", "getLeader"],
  ["an observer", 2, 1, "ObserverRequestProcessor.run", "getObserver"],
] as const)(
  "request-after-term on %s: the write has no effect, and its session can repeat it",
  async ([role, tested, killed, method, getter]) => {
    const servers = await localServers({
      release,
      voters: 2,
      observers: role === "an observer" ? 1 : 0,
      holds: { request: { method: `server.quorum.${method}`, at: `AT INVOKE ${getter} ALL` } },
    });
    const [server, voter] = [servers[tested]!, servers[killed]!];
    await startAll(servers);
    const client = await session(server);
    server.arm("request");
    // `expectRecovery` creates the same znode.
    const write = client.request(create("/retried"));
    await server.holds("request");
    await endTerm(server, voter);
    expect(await write).toMatchObject({ outcome: "unknown" });
    await releaseIntoException(server);

    voter.start();
    await expectRecovery(server, client.credentials);
    await expectNamed(server, "request-after-term");
  },
);

test("request-after-term in a handshake: the connection is closed, and the session survives", async () => {
  const [server, leader] = await localServers({
    release,
    voters: 2,
    holds: {
      resume: {
        method: "server.quorum.LearnerZooKeeperServer.revalidateSession",
        at: "AT INVOKE getLearner",
      },
    },
  });
  await startAll([server, leader]);
  const { credentials } = await session(server);
  server.arm("resume");
  const attempt = trySession(server, { resume: credentials });
  await server.holds("resume");
  await endTerm(server, leader);
  expect(await attempt).toMatchObject({ failure: "closed" });
  await releaseIntoException(server);

  leader.start();
  await expectRecovery(server, credentials);
  await expectNamed(server, "request-after-term");
});

test("ZOOKEEPER-4360: mntr at the end of a leader's term gets no answer", async () => {
  const [follower, server] = await localServers({
    release: "3.6.3",
    voters: 2,
    holds: { gauge: { method: "server.quorum.LeaderZooKeeperServer.getLeader" } },
  });
  await startAll([follower, server]);
  server.arm("gauge");
  const monitor = probe(server.port, "mntr");
  await server.holds("gauge");
  await endTerm(server, follower);
  await closed(monitor);
  await releaseIntoException(server);

  follower.start();
  await expectRecovery(server);
  const next = probe(server.port, "mntr");
  await closed(next);
  expect(monitor.answer).toBe("");
  expect(next.answer).toContain("zk_synced_followers");
  await expectNamed(server, "ZOOKEEPER-4360");
});

test("late-revalidation: the observer's client loses its connection, and its session survives", async () => {
  const masterPort = await freePort();
  const [master, leader, observer] = await localServers({
    release,
    voters: 2,
    observers: 1,
    settings: () => [`observerMasterPort=${masterPort}`],
    holds: {
      forward: { method: "server.quorum.ObserverMaster.revalidateSession" },
      connect: { method: "server.quorum.Learner.connectToLeader" },
    },
  });
  await startAll([master, leader, observer]);
  const { credentials } = await session(observer);
  master.arm("forward");
  const attempt = trySession(observer, { resume: credentials });
  await master.holds("forward");
  await endTerm(master, leader);
  expect(await attempt).toMatchObject({ failure: "closed" });

  master.arm("connect");
  leader.start();
  await master.holds("connect");
  await releaseIntoException(master);
  master.release();
  await expectRecovery(observer, credentials);
  await expectNamed(master, "late-revalidation");
});

test("ZOOKEEPER-3010: the server elects again, and then serves", async () => {
  const [server, follower, leader] = await localServers({
    release,
    voters: 3,
    settings: () => ["reconfigEnabled=true", "skipACL=yes"],
    holds: {
      decide: { method: "server.quorum.FastLeaderElection.lookForLeader", at: "AT INVOKE setPeerState ALL" },
    },
  });
  server.arm("decide");
  for (const each of [server, leader]) each.start();
  await server.holds("decide");
  await leader.logs("LEADING - LEADER ELECTION TOOK");
  follower.start();
  await leader.serves();
  const client = await session(leader);
  const joining = `server.4=${host}:${await freePort()}:${await freePort()}:observer;${await freePort()}`;
  await expectSuccess(client, { op: "reconfig", joining, leaving: null, members: null, version: -1 });

  // The leader's next vote has the new configuration. It needs the held server for a quorum.
  await follower.kill();
  await server.logs("restarting leader election");
  await server.logs("Leaving listener");
  await releaseIntoException(server);
  await expectRecovery(server, client.credentials);
  await expectNamed(server, "ZOOKEEPER-3010");
});
