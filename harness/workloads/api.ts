import { sendLoneCheck } from "../../clusters/index.ts";
import { type ClientRequest, createsEphemeral } from "../../model/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import { Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import { createLargeTree } from "./loads/large-tree.ts";
import { ApiRequests, apiRoot, rootPaths, quotasIn, ephemeralPrefix, writesOfRoot } from "./api-requests.ts";
import { type Alphabet, ascii, unicode } from "./api-texts.ts";
import { progress } from "./checks.ts";
import { count } from "./options.ts";
import { type BuiltInWorkload, root, anyVersion } from "./workload.ts";

/*
 * Exercises the whole client API. Each client sends *bursts*: several random requests (api-requests.ts)
 * without waiting between them. During or after a burst, it may move to another server or end its session.
 *
 * After all faults are undone, each client waits for the *collection*: the servers must by themselves delete
 * empty containers, expired TTL znodes, and the ephemeral znodes of ended sessions.
 *
 * With `--connect`, the clients are *guests*. They do not know the servers' settings, and must leave no
 * trace.
 */

export interface ApiOptions {
  /** The number of znodes that only make the tree large. */
  readonly nodes: number;
  /** The most requests that a client sends without waiting. */
  readonly pipeline: number;
  /** The size of a large value in bytes. */
  readonly size: number;
  /** If 1, paths, values and users have characters beyond ASCII. The servers' charset must then be UTF-8. */
  readonly unicode: number;
  /**
   * If 1, the first client ends by sending real servers a `check` outside a multi, which they must survive.
   */
  readonly loneCheck: number;
  /**
   * If 1, sessions close often, and even local ones (which only their own server knows) ask for ephemeral
   * znodes right after their closeSession. Stock servers keep those znodes: the defect `upgrade-after-close`.
   */
  readonly lateUpgrade: number;
  /**
   * If 1, the first client also changes the data and the ACL of "/", while it creates children there. Stock
   * leaders get that wrong: the defect `root-alias`.
   */
  readonly writeRoot: number;
}

/** These provoke defects that outlast the run. */
export const harmfulApiOptions: readonly (keyof ApiOptions)[] = ["loneCheck", "lateUpgrade", "writeRoot"];

const itemsReadMax = 200;
const pollMs = 100;
const slowResponseMs = 600;

/** Short, because every client waits for it at the end. */
const lastTtlMs = 200;

/**
 * Pipelined requests from the whole API, on few paths, so that they collide. The workload expects nothing.
 * checkers/histories/zookeeper compares every response with the znode model.
 */
export const api: BuiltInWorkload<ApiOptions> = {
  name: "api",
  summary: "pipelined requests from the whole API: ACLs, all kinds of watches and znodes, quotas, multis",
  options: {
    nodes: count(0, 0, 1_000_000),
    pipeline: count(6, 1, 1000),
    size: count(100_000, 0, 1_000_000),
    unicode: count(0, 0, 1),
    loneCheck: count(0, 0, 1),
    lateUpgrade: count(0, 0, 1),
    writeRoot: count(0, 0, 1),
  },

  async setup(session, options) {
    const quotas = quotasIn(alphabetOf(options));
    const paths = new Set([root, apiRoot, ...Object.values(rootPaths), ...Object.keys(quotas)]);
    for (const path of paths) await createIfAbsent(session, path, "");
    if (!session.isGuest) await createQuotas(session, quotas);
    await createLargeTree(session, rootPaths.ballast, options.nodes);
  },

  async work(worker, options) {
    const { pipeline, size, loneCheck, lateUpgrade, writeRoot } = options;
    const { random, number, context } = worker;
    const alphabet = alphabetOf(options);
    // The clients use these credentials in turn, so every third client has none.
    const digests = [...alphabet.logins, undefined];
    const session = worker.session({ digest: digests[number % digests.length] });
    const requests = new ApiRequests(random, context.traits, String(number), size, {
      isGuest: session.isGuest,
      alphabet,
    });
    while (await worker.pace()) {
      // Some bursts are long enough to meet the servers' throttling.
      const length = random.between(1, random.chance(0.01) ? 10 * pipeline : pipeline);
      // Each request of a burst counts towards the run's rate.
      for (let paced = 1; paced < length; paced++) await worker.pace();
      await sendBurst(worker, session, requests, { length, upgradesLate: lateUpgrade === 1 });
      if (writeRoot === 1 && number === 0) await session.pipeline(writesOfRoot);
      const next = random.weighted({ stay: 935, move: 50, close: 3, crash: 2, tryWrongPassword: 10 });
      if (next !== "stay") await session[next]();
    }

    const sendsLoneCheck = loneCheck === 1 && number === 0;
    const endpoints = [...(context.cluster.endpoints?.().values() ?? [])];
    if (sendsLoneCheck && endpoints.length > 0) await sendLoneCheck(random.pick(endpoints));
    return () => awaitCollection(worker, session);
  },

  async read(session) {
    await session.perform({ op: "getChildren", path: rootPaths.tree }, { synced: true });
    const queue = await session.perform({ op: "getChildren", path: rootPaths.queue }, { synced: true });
    // The servers' digests do not cover ACLs, so only reading them shows whether servers differ in them.
    const items = queue.type === "ok" ? (queue.response.result.children ?? []) : [];
    await session.pipeline(
      items.slice(0, itemsReadMax).map((name) => ({ op: "getACL", path: `${rootPaths.queue}/${name}` })),
    );
  },

  functions: ["await-collection"],
  checks: [progress],
  testsResponses: true,
};

function alphabetOf(options: ApiOptions): Alphabet {
  return options.unicode === 1 ? unicode : ascii;
}

/** ZooKeeper keeps the quota of a path in two znodes below /zookeeper/quota/PATH. */
async function createQuotas(session: Session, quotas: Readonly<Record<string, string>>): Promise<void> {
  await createIfAbsent(session, `/zookeeper/quota${root}`, "");
  await createIfAbsent(session, `/zookeeper/quota${apiRoot}`, "");
  for (const [path, limits] of Object.entries(quotas)) {
    await createIfAbsent(session, `/zookeeper/quota${path}`, "");
    await createIfAbsent(session, `/zookeeper/quota${path}/zookeeper_limits`, limits);
    await createIfAbsent(session, `/zookeeper/quota${path}/zookeeper_stats`, "count=0,bytes=0");
  }
}

/**
 * Sends requests without waiting between them, in one of these manners:
 *
 * - patient: waits for all responses;
 * - impatient: moves to another server if they are slow;
 * - closes: puts a closeSession among them, between creations of ephemeral znodes, which must not outlive it;
 * - moves: moves to another server while they are in flight;
 * - large: like patient, with large requests.
 */
async function sendBurst(
  worker: Worker,
  session: Session,
  requests: ApiRequests,
  { length, upgradesLate }: { readonly length: number; readonly upgradesLate: boolean },
): Promise<void> {
  const { random, context } = worker;
  const manner = random.weighted({
    patient: 480,
    impatient: 480,
    closes: upgradesLate ? 500 : 30,
    moves: 9,
    large: 1,
  });
  let burst: readonly ClientRequest[] = Array.from({ length }, () =>
    manner === "large" ? requests.drawLarge() : requests.draw(),
  );
  if (manner === "closes") {
    // Sometimes the old session is closed first, so that this burst is the whole life of a new one.
    if (random.chance(0.3)) await session.close();
    // With local sessions, a create after the close would hit the known defect `upgrade-after-close`.
    const mayCreateAfterClose = upgradesLate || !(context.traits.localSessions || session.isGuest);
    burst = withCloseSession(burst, worker, requests, { mayCreateAfterClose });
  }

  if (!(await session.connect())) return;
  const responses = session.pipeline(burst);
  if (manner === "impatient") await leaveIfSlow(worker, session, responses);
  if (manner === "moves") await context.sleep(1).then(() => session.move());

  for (const [index, performed] of (await responses).entries()) {
    if (performed.type === "ok") requests.learn(burst[index]!, performed.response.result);
  }
  if (manner === "closes") await session.close();
}

/**
 * Puts a closeSession at a random position of a burst. On each side of it, there may be one more create of an
 * ephemeral znode: `head, [create], closeSession, [create], tail`.
 */
function withCloseSession(
  burst: readonly ClientRequest[],
  { random }: Worker,
  requests: ApiRequests,
  { mayCreateAfterClose }: { readonly mayCreateAfterClose: boolean },
): readonly ClientRequest[] {
  const lateCreates = requests.drawEphemerals();
  const position = random.between(0, burst.length);
  const earlyCreates = requests.drawEphemerals();
  const afterClose = [...lateCreates, ...burst.slice(position)].filter(
    (request) => mayCreateAfterClose || !createsEphemeral(request),
  );
  return [...burst.slice(0, position), ...earlyCreates, { op: "closeSession" }, ...afterClose];
}

/**
 * A client that gives up early leaves writes behind, which may still reach the leader after its session has
 * moved.
 */
async function leaveIfSlow(
  { context }: Worker,
  session: Session,
  responses: Promise<unknown>,
): Promise<void> {
  const server = session.connectedTo;
  const isSlow = await Promise.race([
    responses.then(() => false),
    context.sleep(slowResponseMs).then(() => true),
  ]);
  const isStillOnServer = server !== undefined && session.connectedTo === server;
  if (isSlow && isStillOnServer) session.move();
}

/**
 * Waits until the leader has deleted an emptied container, an expired TTL znode, and the ephemeral znodes of
 * all sessions.
 */
async function awaitCollection(worker: Worker, session: Session): Promise<void> {
  const { context } = worker;
  const operations = new ClientOperations(worker);
  await session.close();
  operations.invoke("await-collection", {
    waitsFor: "the servers to delete empty containers, expired TTL znodes and the znodes of ended sessions",
  });
  const expiring = [
    `${rootPaths.queue}/${ephemeralPrefix}`,
    ...(await createExpiringZnodes(worker, session)),
  ];
  const isExpiring = (path: string): boolean => expiring.some((prefix) => path.startsWith(prefix));
  while (!context.stopping) {
    const parents = [rootPaths.queue, rootPaths.leases];
    const lists = await session.pipeline(parents.map((path) => ({ op: "getChildren", path })));
    const isCollected = lists.every((list, i) => {
      if (list.type !== "ok") return false;
      const { children = [] } = list.response.result;
      return !children.some((name) => isExpiring(`${parents[i]}/${name}`));
    });
    if (isCollected) {
      operations.ok(session.id, "deleted");
      break;
    }
    await context.sleep(pollMs);
  }
  await session.close();
}

/** Creates znodes that the leader has to delete soon, and returns their paths. */
async function createExpiringZnodes(
  { context, number }: Worker,
  session: Session,
): Promise<readonly string[]> {
  const { features, extendedTypes } = context.traits;
  // The leader's timer for these deletions follows the wall clock. If a fault has set that clock back, the
  // timer does not fire until the clock has caught up, so we cannot expect a deletion in time.
  if (!features.extendedOperations || context.tally.hasClockFaults) return [];
  // By default, a leader looks for such znodes only once a minute.
  if (session.isGuest) return [];
  const container = `${rootPaths.leases}/last-${number}-container`;
  const ttl = `${rootPaths.leases}/last-${number}-ttl`;
  const child = `${container}/child`;
  const [, emptied] = await session.pipeline([
    { op: "create", path: container, data: "", mode: "container" },
    {
      op: "multi",
      operations: [
        { op: "create", path: child, data: "", mode: "persistent" },
        { op: "delete", path: child, version: anyVersion },
      ],
    },
  ]);
  if (extendedTypes)
    await session.perform({ op: "create", path: ttl, data: "", mode: "persistent-ttl", ttlMs: lastTtlMs });
  // A container is deleted only after it has had a child, so we wait for it only if the multi has succeeded.
  // A TTL znode that was never created is simply not found.
  return emptied?.type === "ok" ? [container, ttl] : [ttl];
}
