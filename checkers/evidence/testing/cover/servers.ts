import { attribute } from "../../../servers/attribution/index.ts";
import { evidenceOf, found, logs, verdictOn } from "../../../servers/attribution/testing/scene.ts";
import { checkMessages } from "../../../servers/conformance/index.ts";
import { oneIsOpen, recordOf } from "../../../servers/conformance/testing/records.ts";
import { checkCrashStates, checkDiskStates, checkRestores } from "../../../servers/restores/index.ts";
import { checkRepairs } from "../../../servers/transaction-logs/index.ts";
import { disk, record, snapshot, zxidOf } from "../../../servers/transaction-logs/testing/server-disks.ts";
import { openAcl } from "../../../../model/sequential/znodes/index.ts";
import { type CoverCases, only } from "./cover-case.ts";

const creates = [
  record(zxidOf(1, 1), {
    body: { type: "create", path: "/a", data: "", acl: openAcl, ephemeral: false, parentCversion: 1 },
  }),
];

/** The checks of messages, and of what a run has done with its servers. */
export const serverCases: CoverCases = {
  "follows-zab": (isCovered) => {
    const ping = "2>3 2.1 PING 100000000";
    return checkMessages({ record: recordOf(isCovered ? oneIsOpen : [ping]), voters: 3, zeroMs: 0 }, []);
  },
  "synced-acks": (isCovered) => {
    const written = ["logged log.1 100000001", isCovered ? "synced log.1" : "unwatched"];
    const disks = written.map((what, timeMs) => ({ timeMs, server: 3, what }));
    return checkMessages({ record: recordOf(oneIsOpen), disks, voters: 3, zeroMs: 0 }, []);
  },

  restores: (isCovered) => {
    const full = snapshot(zxidOf(1, 1), creates);
    const snapshots = [snapshot(0, []), ...only(isCovered, full)];
    return checkRestores([disk("s1", creates, { snapshots })], () => ({ tree: full.readTree!() }));
  },
  "crash-states": (isCovered) =>
    checkCrashStates(
      only(isCovered, { server: "s1", timeMs: 1, place: "sync", acknowledged: 7, loaded: 7 }),
      0,
    ),
  "disk-states": (isCovered) =>
    checkDiskStates([{ server: "s1", name: "no damage", logged: 7, loaded: isCovered ? 7 : "IOException" }]),
  repairs: {
    verdict: "violated",
    trial: (isCovered) =>
      checkRepairs([
        { server: "s1", kind: isCovered ? "hole-in-log" : "refusal", summary: "", isEmptied: true },
      ]),
  },
  "checked-to-end": {
    verdict: "unknown",
    trial: async (isCovered) => {
      const evidence = await evidenceOf(isCovered ? { s3: { 20: logs.logFails } } : {});
      const hole = found("hole-in-log", "s3", { zxids: "1:7" });
      return attribute([verdictOn(hole)], { ...evidence, isRun: true });
    },
  },
};
