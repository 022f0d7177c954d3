import { asIssue, shortId } from "../defects/index.ts";
import { InputError } from "../errors.ts";
import { releases, defaultRelease } from "../releases.ts";
import {
  opaque,
  type Model,
  type ModelDefinition,
  type Parameters,
  type Value,
} from "../specification/index.ts";
import { codeOf, type Code, modelledDefects, repairs } from "./code.ts";
import { constantsOf, type Bounds } from "./constants.ts";
import { faults } from "./faults.ts";
import { broadcast } from "./follower.ts";
import { leading } from "./leader.ts";
import { synchronization } from "./learner.ts";
import { describePacket, type Packet } from "./packets.ts";
import { explanation, finding, picture } from "./picture.ts";
import { invariants, recoverables, witnesses } from "./properties.ts";
import { election } from "./quorum-peer.ts";
import { sessions } from "./sessions.ts";
import { snapshots } from "./snapshot-thread.ts";
import { sources } from "./sources.ts";
import { init, type ZooKeeper } from "./state.ts";
import { voting, withInitialVotes, withinRounds } from "./votes.ts";
import { words } from "./words.ts";

const ids = modelledDefects.map(({ id }) => shortId(id));

/**
 * ZooKeeper's servers as their Java code implements them, by release. Files and functions are named after the
 * classes and methods that they mirror.
 *
 * Not part of the model: the end of sessions, watches, observers that follow a follower, reconfiguration, and
 * the end of an epoch's 32 bits.
 */
export const zookeeperModel: ModelDefinition = {
  kind: "model",
  name: "zookeeper",
  summary: "ZooKeeper's servers as implemented, by release: disk, memory and threads apart",
  source: "apache/zookeeper, the sources of each release",
  parameters: {
    release: {
      kind: "choice",
      summary: "the release that the servers run",
      default: defaultRelease,
      choices: releases,
    },
    upgradeTo: {
      kind: "choice",
      summary: "a rolling upgrade to this release, one server after the other",
      default: "none",
      choices: ["none", ...releases],
    },
    with: { kind: "list", summary: "add the fixes of these issues", default: "", choices: ["all", ...ids] },
    without: { kind: "list", summary: "take away the fixes of these issues", default: "", choices: ids },
    transactions: { kind: "integer", summary: "writes by clients", default: 2, minimum: 0, maximum: 8 },
    epochs: { kind: "integer", summary: "the highest epoch", default: 3, minimum: 1, maximum: 9 },
    crashes: { kind: "integer", summary: "processes that are killed", default: 1, minimum: 0, maximum: 9 },
    departures: {
      kind: "integer",
      summary: "servers that look for a leader again in the same process",
      default: 1,
      minimum: 0,
      maximum: 9,
    },
    diskErrors: {
      kind: "integer",
      summary: "writes to a follower's log that fail",
      default: 0,
      minimum: 0,
      maximum: 9,
    },
    committedLog: {
      kind: "integer",
      summary: "writes that a leader can send with a DIFF",
      default: 9,
      minimum: 1,
      maximum: 9,
    },
    tornRecords: { kind: "flag", summary: "a disk error may leave a part of a record", default: false },
    crashesBetweenWrites: {
      kind: "flag",
      summary: "crashes between two of the files that a server writes at once",
      default: true,
    },
    lateNewLeader: {
      kind: "flag",
      summary: "writes while a leader synchronizes a follower, before it sends NEWLEADER",
      default: false,
    },
    slowCommits: {
      kind: "flag",
      summary: "a server may be slow to apply what is committed",
      default: false,
    },
    slowLeaderDisk: { kind: "flag", summary: "a leader may log later than it proposes", default: false },
    slowStart: { kind: "flag", summary: "a session may expire while a new leader starts", default: false },
    snapshots: {
      kind: "integer",
      summary: "snapshots that servers take while they serve",
      default: 0,
      minimum: 0,
      maximum: 9,
    },
    logSync: {
      kind: "integer",
      summary: "how long a log may be for a leader to synchronize followers from it",
      default: 0,
      minimum: 0,
      maximum: 9,
    },
    powerCuts: { kind: "flag", summary: "a crash may lose what was not synced to the disk", default: false },
    deposedLeaders: {
      kind: "flag",
      summary: "a leader may continue to serve after its followers left it",
      default: false,
    },
    crashesInDiscovery: {
      kind: "flag",
      summary: "crashes after a server accepted an epoch, and before it has a leader",
      default: false,
    },
    rounds: {
      kind: "integer",
      summary: "elect leaders by votes, in this many rounds; 0: in one step",
      default: 0,
      minimum: 0,
      maximum: 9,
    },
    observers: {
      kind: "integer",
      summary: "servers that do not vote, besides the three that do",
      default: 0,
      minimum: 0,
      maximum: 1,
    },
    readOnlyMode: {
      kind: "flag",
      summary: "clients may read at servers that have no leader (readonlymode.enabled)",
      default: false,
    },
    movingClients: {
      kind: "flag",
      summary: "clients that connect to a follower after they have read at the leader",
      default: false,
    },
    connections: {
      kind: "integer",
      summary: "how often one client connects with its session, and sends writes that followers forward",
      default: 0,
      minimum: 0,
      maximum: 9,
    },
  },
  exploration: { symmetry: true },
  defects(parameters) {
    const { codes, added, removed } = choiceOf(parameters);
    return modelledDefects
      .filter(({ id }) => codes.some((code) => !code.fixed(id)))
      .map((defect) => {
        const { id } = defect;
        const repaired = removed.includes(id)
          ? {
              ...parameters,
              without: removed
                .filter((each) => each !== id)
                .map(shortId)
                .join(","),
            }
          : { ...parameters, with: [...added, id].map(shortId).join(",") };
        return { ...asIssue(defect), repaired };
      });
  },
  build(parameters) {
    const [code, next] = choiceOf(parameters).codes;
    const constants = constantsOf(parameters as unknown as Bounds, code, next);
    const withRounds = constants.bounds.rounds > 0;
    if (withRounds && constants.bounds.observers > 0)
      throw new InputError("--rounds with --observers", "only servers that vote can elect by votes");
    const model: Model<ZooKeeper> = {
      name: "zookeeper",
      parameters,
      identities: [constants.servers],
      initial: [withRounds ? withInitialVotes(constants, init(constants)) : init(constants)],
      ...(withRounds ? { constraint: (now) => withinRounds(constants, now) } : {}),
      actions: [
        ...(withRounds ? voting(constants) : []),
        ...election(constants),
        ...synchronization(constants),
        ...leading(constants),
        ...broadcast(constants),
        ...(constants.bounds.connections > 0 ? sessions(constants) : []),
        ...snapshots(constants),
        ...faults(constants),
      ],
      invariants: invariants(constants),
      witnesses: witnesses(constants),
      recoverable: recoverables(constants),
      ghosts: ["acknowledged", "read"],
      presentation: {
        channel: "msgs",
        message: (message: Value) => describePacket(message as unknown as Packet),
        step: words,
        explanation,
        picture,
        finding,
        sources,
      },
    };
    return opaque(model);
  },
};

interface Choice {
  /** What the servers run, and what they are upgraded to. */
  readonly codes: readonly [Code] | readonly [Code, Code];
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/** Throws InputError for fixes that do not fit the release. */
function choiceOf(parameters: Parameters): Choice {
  const idsIn = (list: unknown): readonly string[] =>
    modelledDefects.map(({ id }) => id).filter((id) => String(list).split(",").includes(shortId(id)));
  const { release, upgradeTo } = parameters;
  const addsAll = String(parameters["with"]).split(",").includes("all");
  const added = idsIn(addsAll ? repairs(String(release)) : parameters["with"]);
  const removed = idsIn(parameters["without"]);
  const code = codeOf(String(release), added, removed);
  if (upgradeTo === "none") return { codes: [code], added, removed };
  const has = (id: string): boolean => codeOf(String(upgradeTo)).fixed(id);
  const next = codeOf(
    String(upgradeTo),
    added.filter((id) => !has(id)),
    removed.filter(has),
  );
  return { codes: [code, next], added, removed };
}
