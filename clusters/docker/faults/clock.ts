import { OperationError } from "../../../model/index.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { faketimeFiles } from "../images/tools-image.ts";
import { tryOut } from "../engine/try-out.ts";
import { type FaultEntry, hits, type Mechanism, type ProbeEnvironment } from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";

/** A file in the volume /logs, which the side container also has. libfaketime reads it once a second. */
const file = "logs/false-clock";

const library = "/opt/zabcheck/libfaketimeMT.so.1";

/** The files that a server's container needs from its start, so that its clock can be changed later. */
export const falseClockFiles: Readonly<Record<string, string>> = {
  // The entry point cannot give these folders to `falseClockUser`, because it is not root.
  "conf/": "",
  "data/": "",
  "datalog/": "",
  "logs/": "",
  [file]: "+0\n",
};

/**
 * The server must run as the official image's user starting with its first process. libfaketime creates a
 * semaphore with the process's id in its name, which no other user can open. So a process cannot change its
 * user.
 */
export const falseClockUser = "1000:1000";

/**
 * Only the wall clock is changed. Java's nanoTime, on which ZooKeeper's sessions and elections depend, is
 * monotonic, and timed waits must keep their duration.
 */
export const falseClockEnvironment: readonly string[] = [
  `LD_PRELOAD=${library}`,
  `FAKETIME_TIMESTAMP_FILE=/${file}`,
  "FAKETIME_CACHE_DURATION=1",
  "FAKETIME_DONT_FAKE_MONOTONIC=1",
  // libfaketime's workaround for C libraries before 2.30 makes Java's timed waits return at once with later
  // libraries.
  "FAKETIME_FORCE_MONOTONIC_FIX=0",
  "NO_FAKE_STAT=1",
];

const offsets = new WeakMap<DockerServer, number>();

/** The offset of the server's wall clock. Jumps add up. */
export const wallClock: Mechanism = {
  // The file is removed with its volume.
  undo: () => [],
  async reconcile(member, inForce) {
    let offsetMs = 0;
    for (const fault of hits(member.name, inForce, "clock")) offsetMs += fault.offsetMs;
    if ((offsets.get(member) ?? 0) === offsetMs) return;
    const seconds = (offsetMs / 1000).toFixed(3);
    const { code, output } = await member.side.run(`echo '${offsetMs < 0 ? "" : "+"}${seconds}' >/${file}`);
    if (code !== 0) {
      const problem = `the clock of ${member.name} could not be set: ${oneLine(output)}`;
      throw new OperationError("clock", problem, "is the Docker host's disk full?");
    }
    offsets.set(member, offsetMs);
  },
};

/** The library comes from the tools image. It does not fit an image with an older or another C library. */
async function probeClock(environment: ProbeEnvironment): Promise<string | undefined> {
  const { engine, labels, toolsImage, images, upgradeImage } = environment;
  const files = await faketimeFiles(engine, toolsImage);
  // With an offset of an hour, `date` must show a time that is about an hour later.
  const script = `now=$(date +%s)
    later=$(LD_PRELOAD=${library} FAKETIME=+3600 date +%s) &&
    [ $((later - now)) -ge 3590 ]`;
  for (const image of new Set([images, upgradeImage ?? []].flat())) {
    const { code, output } = await tryOut(engine, labels, { image, script, files });
    if (code !== 0) return `libfaketime does not work in ${image}: ${oneLine(output)}`;
  }
  return undefined;
}

export const clock: FaultEntry = {
  how: "libfaketime in the server's process",
  mechanisms: [wallClock],
  needs: "false-clock",
  probe: probeClock,
};

export const clockRate: FaultEntry = {
  how: "nothing does it",
  mechanisms: [],
  whyUnsupported: () =>
    "a JVM whose monotonic clock runs at another rate waits wrongly (libfaketime fakes its clocks, not the kernel's waits)",
};
