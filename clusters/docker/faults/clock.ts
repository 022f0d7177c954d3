import { OperationError } from "../../../model/index.ts";
import type { DockerServer } from "../docker-server.ts";
import { tryOut } from "../try-out.ts";
import { type FaultEntry, hits, type Mechanism, oneLine, type TrialEnvironment } from "./effect.ts";

/** A file in the volume /logs, which the side container also has. libfaketime reads it once a second. */
const file = "logs/false-clock";

/** The files that a server's container needs from its start, so that its clock can be changed later. */
export const falseClockFiles: Readonly<Record<string, string>> = { [file]: "+0\n", "conf/": "" };

/**
 * The server must run as the official image's user starting with its first process. libfaketime creates a semaphore with the
 * process's id in its name, which no other user can open. So a process cannot change its user.
 */
export const falseClockUser = "1000:1000";

/**
 * Only the wall clock is changed. Java's nanoTime, on which ZooKeeper's sessions and elections depend, is monotonic, and
 * timed waits must keep their duration.
 */
export function falseClockEnvironment(library: string): readonly string[] {
  return [
    `LD_PRELOAD=${library}`,
    `FAKETIME_TIMESTAMP_FILE=/${file}`,
    "FAKETIME_CACHE_DURATION=1",
    "FAKETIME_DONT_FAKE_MONOTONIC=1",
    // libfaketime's workaround for C libraries before 2.30 makes Java's timed waits return at once with later libraries.
    "FAKETIME_FORCE_MONOTONIC_FIX=0",
    "NO_FAKE_STAT=1",
  ];
}

const offsets = new WeakMap<DockerServer, number>();

/** The offset of the server's wall clock. Jumps add up. */
export const wallClock: Mechanism = {
  // The file is removed with its volume.
  undo: () => [],
  async settle(member, inForce) {
    let offsetMs = 0;
    for (const fault of hits(member.name, inForce, "clock")) {
      if (fault.kind === "clock") offsetMs += fault.offsetMs;
    }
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

/** The path of the library in an image, if it works there. */
export async function falseClockLibrary(
  { engine, labels }: TrialEnvironment,
  image: string,
): Promise<{ readonly library: string } | { readonly lacks: string }> {
  const script = `library=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1 2>/dev/null | head -n 1)
    [ -n "$library" ] || exit 3
    now=$(date +%s); later=$(LD_PRELOAD=$library FAKETIME=+3600 date +%s)
    [ $((later - now)) -ge 3590 ] && echo "$library"`;
  const { code, output } = await tryOut(engine, labels, { image, script });
  if (code === 0) return { library: output.trim().split(/\s+/).at(-1) ?? "" };
  return {
    lacks:
      code === 3
        ? `${image} has no libfaketime: an image made by \`zabcheck docker image\` has it`
        : `libfaketime does not work in ${image}: ${oneLine(output)}`,
  };
}

export const clock: FaultEntry = {
  how: "libfaketime in the server's process",
  mechanisms: [wallClock],
  needs: "false-clock",
  async probe(place) {
    for (const image of new Set([
      ...place.images,
      ...(place.otherImage === undefined ? [] : [place.otherImage]),
    ])) {
      const found = await falseClockLibrary(place, image);
      if ("lacks" in found) return found.lacks;
    }
    return undefined;
  },
};

export const clockRate: FaultEntry = {
  how: "nothing does it",
  mechanisms: [],
  probe: () =>
    Promise.resolve(
      "a Java machine whose monotonic clock runs at another rate waits wrongly (libfaketime fakes its clocks, not the kernel's waits)",
    ),
};
