import * as fc from "fast-check";
import { expect, test } from "vitest";
import { makeZxid } from "../../../model/index.ts";
import { parseMembership } from "../../../model/server-config.ts";
import { type SavedStatus, parseSavedStatus } from "./status.ts";
import { whichCanStop } from "./stopping.ts";
import { type Given, diagnosed, role } from "./testing/diagnosed.ts";

const members = (count: number, more = "", host = (id: number) => `s${id}`) =>
  parseMembership(
    Array.from({ length: count }, (_, at) => `server.${at + 1}=${host(at + 1)}:2888:3888\n`).join("") + more,
  );
const [three, five] = [members(3), members(5)];
const weighted = members(3, "group.1=1:2:3\nweight.1=3");

const counting = (followers: number, more = {}): SavedStatus => ({
  metrics: new Map(Object.entries({ synced_followers: followers, ...more })),
});
const leader = (id: number, followers: number, membership = three, more: SavedStatus = {}): Given => ({
  status: { role: "leader", id, membership, ...counting(followers), ...more },
});
const follower = (id: number, membership = three, more: SavedStatus = {}): Given => ({
  status: { role: "follower", id, membership, ...more },
});
const backlog = (queued: number, longest: number): SavedStatus =>
  counting(2, {
    sync_processor_request_queued: queued,
    sum_sync_processor_batch_size: 0,
    max_sync_processor_queue_size: longest,
  });
const silent: Given = { status: { isSilent: true } };
const at = (epoch: number, counter: number): SavedStatus => ({ zxid: makeZxid(epoch, counter) });

const withObserver = members(3, "server.4=s4:2888:3888:observer");
const inContainer = (id: number) => members(3, "", (each) => (each === id ? "0.0.0.0" : `s${each}`));
const observerInGroup = members(3, "server.4=s4:2888:3888:observer\ngroup.1=1:2:3:4");
const moved = members(3, "server.3=former:2888:3888");
const byAddress = members(3, "", (id) => `10.0.0.${id}`);

async function answers(servers: readonly Given[], options = {}): Promise<string | undefined> {
  const { stopping } = await diagnosed(servers, options);
  return stopping?.servers.map(({ canStop }) => canStop).join(" ");
}

test.for<readonly [string, string, ...Given[]]>([
  ["all voters", "yes yes yes", leader(1, 2), follower(2), follower(3)],
  [
    "an observer is no voter",
    "no no yes yes",
    leader(1, 1, withObserver),
    follower(2, withObserver),
    silent,
    follower(4, withObserver, { role: "observer" }),
  ],
  ["the leader still counts a frozen follower", "no no yes", leader(1, 2), follower(2), silent],
  ["only the leader", "unknown", leader(1, 2)],
  ["a voter was not asked", "unknown unknown", leader(1, 2), follower(2)],
  ["the leader lacks the voter that was not asked", "no no", leader(1, 1), follower(2)],
  [
    "four of five",
    "yes yes yes yes",
    leader(1, 3, five),
    follower(2, five),
    follower(3, five),
    follower(4, five),
  ],
  [
    "one outweighs the others",
    "no yes yes",
    leader(1, 2, weighted),
    follower(2, weighted),
    follower(3, weighted),
  ],
  [
    "removed servers still follow",
    "no no yes yes yes",
    leader(1, 3, three, counting(3, { synced_non_voting_followers: 2 })),
    follower(2),
    silent,
    follower(4),
    follower(5),
  ],
  [
    "the followers know more voters",
    "unknown unknown unknown",
    leader(1, 2),
    follower(2, five),
    follower(3, five),
  ],
  ["the leader knows more voters", "unknown unknown unknown", leader(1, 2, five), follower(2), follower(3)],
  [
    "one follower would vote for a server that the other does not know",
    "unknown yes yes yes",
    leader(1, 2),
    follower(2),
    follower(3, members(4)),
    follower(4, members(4)),
  ],
  [
    "the old voters elect a leader among themselves",
    "yes yes yes yes yes",
    leader(1, 2),
    follower(2),
    follower(3),
    follower(4, five),
    follower(5, five),
  ],
  ["a follower has an old address", "unknown yes yes", leader(1, 2), follower(2, moved), follower(3)],
  ["only the leader has an old address", "yes yes yes", leader(1, 2, moved), follower(2), follower(3)],
  [
    "a follower has a wrong port for one with 0.0.0.0",
    "unknown yes yes",
    leader(1, 2),
    follower(2, members(3, "server.3=s3:2889:3888")),
    follower(3, inContainer(3)),
  ],
  [
    "an empty response beside others",
    "unknown unknown yes",
    leader(1, 2),
    follower(2),
    follower(3, three, { isSilent: true }),
  ],
  [
    "an observer in a group",
    "no no no yes",
    leader(1, 2, observerInGroup),
    follower(2, observerInGroup),
    follower(3, observerInGroup),
    follower(4, observerInGroup, { role: "observer" }),
  ],
  [
    "more transactions wait for the leader's disk than ever before",
    "yes unknown unknown",
    leader(1, 2, three, backlog(60, 0)),
    follower(2, three, backlog(60, 50)),
    follower(3),
  ],
  ["a follower under two names", "unknown unknown unknown", leader(1, 2), follower(2), follower(2)],
  ["the leader under two names", "yes yes yes yes", leader(1, 2), follower(2), follower(3), leader(1, 2)],
  ["two leaders", "unknown unknown unknown", leader(1, 1), follower(2), leader(3, 1)],
  [
    "a follower that the leader has dropped",
    "unknown unknown unknown",
    leader(1, 1),
    follower(2),
    follower(3),
  ],
  [
    "a follower that lags",
    "unknown unknown yes",
    leader(1, 2),
    follower(2),
    follower(3, three, { lacks: 5 }),
  ],
  [
    "a follower in an older epoch",
    "unknown unknown yes",
    leader(1, 2, three, at(2, 1)),
    follower(2, three, at(2, 1)),
    follower(3, three, at(1, 9)),
  ],
  [
    "an epoch without a transaction",
    "yes yes yes",
    leader(1, 2, three, at(2, 0)),
    follower(2, three, at(1, 9)),
    follower(3, three, at(1, 9)),
  ],
  [
    "a follower of another ensemble",
    "unknown unknown unknown",
    leader(1, 2),
    follower(3),
    follower(
      2,
      members(3, "", (id) => `other${id}`),
    ),
  ],
  [
    "each has 0.0.0.0 for itself",
    "yes yes yes",
    leader(1, 2, inContainer(1)),
    follower(2, inContainer(2)),
    follower(3, inContainer(3)),
  ],
  ["one still has addresses for names", "yes yes yes", leader(1, 2), follower(2), follower(3, byAddress)],
  [
    "without conf",
    "unknown unknown unknown",
    { status: { role: "leader", ...counting(2) } },
    role("follower"),
    role("follower"),
  ],
  ["a leader with leaderServes=no", "yes unknown unknown", role("none"), follower(2), follower(3)],
  ["an election", "unknown unknown", role("none"), role("none")],
  ["a standalone server", "no", role("standalone")],
])("%s: %s", async ([, expected, ...servers]) => {
  expect(await answers(servers)).toBe(expected);
});

const voters = ["s1", "s2", "s3"];
const anonymous = (followers: number, more = {}): readonly Given[] => [
  { status: { role: "leader", ...counting(followers, more) } },
  role("follower"),
  role("follower"),
];
const atAdminServers = [leader(1, 2), follower(2), follower(3)].map(({ status }) => ({
  status: { ...status, membership: undefined, votingView: three },
}));
const stated = { voters, hasEqualVotes: true };
const unknown = "unknown unknown unknown";

test.for<readonly [string, string, readonly Given[], object]>([
  ["admin servers", unknown, atAdminServers, {}],
  ["admin servers with equal votes", "yes yes yes", atAdminServers, { hasEqualVotes: true }],
  ["only equal votes", unknown, anonymous(2), { hasEqualVotes: true }],
  ["only the voters", unknown, anonymous(2), { voters }],
  ["both", "yes yes yes", anonymous(2), stated],
  ["a named voter that the leader does not count", unknown, anonymous(1), stated],
  ["more voters than were named", unknown, anonymous(2, { quorum_size: 5 }), stated],
  ["followers without a vote", unknown, anonymous(3, { synced_non_voting_followers: 1 }), stated],
  ["no mntr", unknown, [role("leader"), role("follower"), role("follower")], stated],
  ["weights that conf shows", unknown, anonymous(2).with(1, follower(2, weighted)), stated],
  ["conf at one server only", "yes yes yes", anonymous(2).with(1, follower(2)), stated],
  ["a follower that is not named", `${unknown} unknown`, [...anonymous(2), role("follower")], stated],
])("stated by the user, %s: %s", async ([, expected, servers, options]) => {
  expect(await answers(servers, options)).toBe(expected);
});

test("a server that does not answer may be a wrong port of one that does", () => {
  const answerFor = (name: string) =>
    whichCanStop(
      [
        { name: "s1:2181", ...leader(1, 1) },
        { name: "s2:2181", ...follower(2) },
        { name, ...silent },
      ] as never,
      {},
      undefined,
    )!.servers[2]!.canStop;
  expect(["s3:2181", "s2:2182", "http://s2.example.org:8080"].map(answerFor)).toEqual([
    "yes",
    "unknown",
    "unknown",
  ]);
});

test("a member that was not given is answered by its id", async () => {
  const { stopping } = await diagnosed([leader(1, 2), follower(2)]);
  expect(stopping?.members.map(({ canStop }) => canStop)).toEqual(["unknown", "unknown", "yes"]);
});

test("a response to conf without its last line shows no weights", () => {
  const conf = "serverId=1\nmembership: \nserver.1=a:1:2\nserver.2=b:1:2\n";
  expect(parseSavedStatus(conf)?.membership).toBeUndefined();
  expect(parseSavedStatus(`${conf}version=0`)?.membership?.participants).toEqual([1, 2]);
});

test("after any yes, the servers that really run have most of the weight", async () => {
  const voter = fc.record({
    weight: fc.integer({ min: 1, max: 3 }),
    isFrozen: fc.boolean(),
    names: fc.nat(2),
    answersConf: fc.constantFrom(true, true, true, false),
  });
  await fc.assert(
    fc.property(fc.array(voter, { minLength: 2, maxLength: 6 }), (truth) => {
      const ids = truth.map((_, index) => index + 1);
      const weights = truth.map(({ weight }, index) => `weight.${index + 1}=${weight}\n`).join("");
      const membership = members(ids.length, `group.1=${ids.join(":")}\n${weights}`);
      const given = truth.flatMap(({ isFrozen, names, answersConf }, index) => {
        const answer = index === 0 ? leader(1, ids.length - 1, membership) : follower(index + 1, membership);
        const status = answersConf
          ? answer.status
          : { ...answer.status, id: undefined, membership: undefined };
        return Array.from({ length: names }, (_, copy) => ({
          name: `${index}-${copy}`,
          status: isFrozen ? silent.status : status,
        }));
      });
      const total = truth.reduce((sum, { weight }) => sum + weight, 0);
      for (const { name, canStop } of whichCanStop(given, {}, undefined)?.servers ?? []) {
        const left = truth.filter(({ isFrozen }, index) => !isFrozen && index !== Number.parseInt(name));
        if (canStop === "yes")
          expect(2 * left.reduce((sum, { weight }) => sum + weight, 0)).toBeGreaterThan(total);
      }
    }),
    { numRuns: 1000 },
  );
});

const mntr = (name: string, metrics: Record<string, number>): Given => ({
  status: { role: name, metrics: new Map(Object.entries(metrics)) },
});
const twice = (given: Given): readonly Given[] => [given, given];

test.for<readonly [string, string, ...Given[]]>([
  ["serves", "violated", mntr("leader", { synced_followers: 1, quorum_size: 3 })],
  ["serves", "holds", mntr("leader", { synced_followers: 2, quorum_size: 3 })],
  [
    "serves",
    "violated",
    mntr("leader", { synced_followers: 2, synced_non_voting_followers: 1, quorum_size: 3 }),
  ],
  ["serves", "holds", role("none"), follower(2), follower(3)],
  ["serves", "unknown", role("none"), follower(2, five), follower(3, five)],
  ["serves", "unknown", role("none"), follower(2, withObserver), follower(3, withObserver)],
  ["serves", "violated", leader(1, 1), follower(2), role("none")],
  ["one-ensemble", "unknown", ...twice(leader(1, 2, three, at(1, 1)))],
  ["one-ensemble", "unknown", ...twice({ status: { role: "leader", ...at(1, 1) } })],
  ["one-ensemble", "violated", leader(1, 1, three, at(1, 1)), leader(2, 1, three, at(1, 1))],
  [
    "one-ensemble",
    "violated",
    { status: { role: "leader", ...at(1, 1) } },
    { status: { role: "leader", ...at(2, 1) } },
  ],
  ["server-counters", "unknown", mntr("follower", { digest_mismatches_count: 1 })],
  ["server-counters", "holds", mntr("follower", { auth_failed_count: 1 })],
])("row %#: %s is %s", async ([check, verdict, ...servers]) => {
  const { checks } = await diagnosed(servers);
  expect(checks.find(({ name }) => name === check)?.verdict).toBe(verdict);
});
