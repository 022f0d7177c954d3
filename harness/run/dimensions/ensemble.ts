import { endsProcess, mayLoseRecords } from "../../../model/index.ts";
import { silentMinority } from "../../schedules/choose-faults.ts";
import { plainFamilies } from "../../schedules/faults/index.ts";
import type { Dimension } from "./dimension.ts";

/** They need the ensemble to stay as they have found it. */
export const scripted: readonly string[] = ["targeted", "lost-minority", silentMinority];
/** A failpoint is a line in one build, so it means nothing in another. */
const boundToOneBuild = [...scripted, "failpoints"];

/** A stall often depends on how the servers use their sockets, so each such setting is on in half of these runs. */
export const changesSockets: Required<Dimension>["shareWith"] = { [silentMinority]: 0.5 };

/** After these, a JVM must start. Quick faults leave it no time, so no server would ever serve. */
const restarting = plainFamilies
  .filter(({ needs }) => endsProcess(needs) || mayLoseRecords(needs))
  .map(({ name }) => name);

/** The members of the ensemble, their history, and the pace of their faults. */
export const ensembleDimensions: readonly Dimension[] = [
  {
    name: "standalone",
    summary: "one server, which runs code of its own",
    share: 0.2,
    isQuiet: true,
    draw: () => ({ options: { servers: 1 } }),
  },
  {
    name: "five-voters",
    summary: "five voters instead of three",
    share: 0.15,
    isHeavy: true,
    // A search would need more injections to take a quorum away, and each server with failpoints starts
    // slowly.
    excludes: ["standalone", "failpoints"],
    draw: () => ({ options: { servers: 5 } }),
  },
  {
    name: "observer",
    summary: "an observer beside the voters",
    share: 0.35,
    excludes: ["standalone"],
    draw: () => ({ options: { observers: 1 } }),
  },
  {
    name: "upgrade",
    summary: "the servers start on the previous release, and get a rolling upgrade to the build under test",
    share: 0.15,
    isHeavy: true,
    excludes: boundToOneBuild,
    draw: () => ({ faults: ["upgrade"] }),
  },
  {
    name: "rollback",
    summary: "the same upgrade, and then back to the previous release",
    share: 0.1,
    isHeavy: true,
    excludes: [...boundToOneBuild, "upgrade"],
    draw: () => ({ faults: ["rollback"] }),
  },
  {
    name: "reconfig",
    summary: "members leave and join",
    share: 0.2,
    isHeavy: true,
    since: "3.5.3",
    excludes: scripted,
    draw: () => ({ faults: ["reconfig"] }),
  },
  {
    name: "quick-faults",
    summary: "short faults, which often come before the ensemble has recovered from the last",
    share: 0.6,
    excludes: [...boundToOneBuild, "none", ...restarting],
    draw: () => ({ pace: { hold: 0.3, gap: 0.4 } }),
  },
  {
    name: "long-faults",
    summary:
      "most faults on a minority stay until the others serve; then a partition or pauses make the victim needed",
    share: 0.8,
    // A search makes some of its delays long by itself.
    excludes: [...boundToOneBuild, "none"],
    draw: () => ({ longFaultShare: 0.7 }),
  },
  {
    name: "disk-events",
    summary: "each write and sync of the servers is recorded, which slows them down",
    share: 0.3,
    isHeavy: true,
    isQuiet: true,
    check: "synced-acks",
    draw: () => ({ options: { diskEvents: true } }),
  },
];
