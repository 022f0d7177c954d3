import { expect, test } from "vitest";
import type { DockerServer, ContainerState } from "../server/docker-server.ts";
import type { DockerEnsemble } from "./effect.ts";
import { hindranceIn } from "./hindrance.ts";

const well: ContainerState = {
  running: true,
  paused: false,
  startedAt: "",
  exitCode: 0,
  outOfMemory: false,
  isLimited: false,
};

function machine(probes: object) {
  const sound = { tryDisk: async () => undefined, processorShare: async () => 0.9 };
  return { machine: { ...sound, ...probes } as DockerServer["machine"] };
}

/** The result for a server in this state, without faults in force. */
async function found(
  state: Partial<ContainerState>,
  member: Partial<DockerServer> = {},
): Promise<string | undefined> {
  const sound: Partial<DockerServer> = {
    name: "s1",
    isKilled: false,
    state: () => Promise.resolve({ ...well, ...state }),
    isFiltered: () => Promise.resolve(false),
    isTraced: () => Promise.resolve(false),
    ...machine({}),
  };
  const ensemble = {
    unfinished: () => [],
    disks: undefined,
    member: () => ({ ...sound, ...member }) as DockerServer,
  } as unknown as DockerEnsemble;
  return (await hindranceIn(["s1"], ensemble))?.message;
}

test("blames servers that nothing hinders, including one that exited unexpectedly", async () => {
  expect(await found({})).toBeUndefined();
  expect(await found({ running: false, exitCode: 1 })).toBeUndefined();
});

test.each([
  [
    { running: false, exitCode: 137, outOfMemory: true },
    {},
    "was killed because its container ran out of memory",
  ],
  [{ running: false, exitCode: 137 }, {}, "was killed by somebody else (SIGKILL)"],
  [{ running: false, exitCode: 143 }, {}, "was stopped by somebody else (SIGTERM)"],
  [{ paused: true }, {}, "is still frozen"],
  [{ isLimited: true }, {}, "is still CPU-throttled"],
  [{}, { isKilled: true }, "was stopped by a fault and could not be started again"],
  [{}, { isFiltered: () => Promise.resolve(true) }, "still has a packet filter"],
  [
    {},
    { isTraced: () => Promise.resolve(true) },
    "is still traced, so that one of its threads is late or fails",
  ],
  [
    {},
    machine({ tryDisk: () => Promise.resolve("No space left") }),
    "has a disk that cannot be written: No space left",
  ],
])("%o, %o: %s", async (state, member, reason) => {
  expect(await found(state, member)).toBe(`s1 ${reason}`);
});

test("names a busy host if nothing else hinders a server", async () => {
  const processorShare = (): Promise<number> => Promise.resolve(0.08);
  expect(await found({}, machine({ processorShare }))).toBe(
    "the Docker host is too busy: a process gets 8 % of a processor",
  );
  expect(await found({ paused: true }, machine({ processorShare }))).toBe("s1 is still frozen");
});
