import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { freemem, totalmem } from "node:os";
import { cgroupMemory } from "./cgroup-memory.ts";

/** Asking reads files, and a run asks ten times in each virtual second. */
let machineBytes: number | undefined;

/** The memory of this machine in bytes, or the limit of this process's cgroups if that is lower. */
export function machineMemory(): number {
  return (machineBytes ??= Math.min(
    totalmem(),
    process.constrainedMemory() || Infinity,
    cgroupMemory().limitBytes,
  ));
}

/** By platform. `freemem` does not count the caches that macOS would give up. */
const readers: { readonly [platform in NodeJS.Platform]?: () => number } = {
  linux: () =>
    Math.min(availableInMeminfo(readFileSync("/proc/meminfo", "utf8")), cgroupMemory().availableBytes),
  darwin: () => availableInVmStat(execFileSync("/usr/bin/vm_stat", { encoding: "utf8" })),
};

/** Asking may start a process, so an answer is kept for this long. */
const keptMs = 500;
let latest = { bytes: 0, atMs: -Infinity };

/** The bytes that new processes can get without swapping. */
export function availableMemory(): number {
  if (performance.now() - latest.atMs >= keptMs) {
    const bytes = (readers[process.platform] ?? freemem)();
    latest = { bytes: Math.min(bytes, machineMemory()), atMs: performance.now() };
  }
  return latest.bytes;
}

function availableInMeminfo(text: string): number {
  return 1024 * Number(/^MemAvailable: +(\d+) kB/m.exec(text)![1]);
}

export function availableInVmStat(text: string): number {
  const pageBytes = Number(/page size of (\d+) bytes/.exec(text)![1]);
  const counts = [...text.matchAll(/^Pages (?:free|inactive|speculative): +(\d+)/gm)];
  return pageBytes * counts.reduce((sum, [, pages]) => sum + Number(pages), 0);
}
