import { expect, test } from "vitest";
import { buildModel } from "../../checkers/models/index.ts";
import { makeZxid } from "../zxid.ts";
import { codeOf } from "./code.ts";
import { constantsOf } from "./constants.ts";
import { following, init } from "./state.ts";
import { shutdown } from "./zookeeper-server.ts";
import { zookeeperModel } from "./zookeeper.ts";

test.each([
  ["3.5.10", "SNAP", false],
  ["3.5.10", "DIFF", true],
  ["3.6.3", "SNAP", true],
] as const)(
  "%s, whose %s ends after NEWLEADER, keeps what only its memory has: %s",
  (release, syncMode, isKept) => {
    const constants = constantsOf(
      buildModel(zookeeperModel, { parameters: { release } }).parameters as never,
      codeOf(release),
    );
    const state = init(constants);
    const [leader, server] = constants.servers.members;
    const unlogged = makeZxid(1, 2);
    const loaded = state.database[server!];
    const database = { ...loaded, dataTree: [...loaded.dataTree, unlogged], lastProcessedZxid: unlogged };
    const process = { disk: state.disk[server!], database, orphanedRequests: [], orphanedCommit: null };
    const after = shutdown(constants, process, { ...following(leader!), phase: "ACKNOWLEDGED", syncMode });
    expect(after.database.dataTree.includes(unlogged)).toBe(isKept);
  },
);
