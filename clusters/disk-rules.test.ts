import { expect, test } from "vitest";
import type { Fault } from "../model/fault.ts";
import { refuseSharedDisk } from "./disk-rules.ts";

const damage = (server: string): Fault => ({ kind: "corrupt-log", servers: [server], damage: "flipped" });
const full = (server: string): Fault => ({ kind: "disk-full", servers: [server] });

test.for<readonly [string, boolean, Fault, Fault]>([
  ["a disk fault on a damaged log", true, full("s1"), damage("s1")],
  ["damage before the repair of a disk fault", true, damage("s1"), full("s1")],
  ["a disk fault on another server", false, full("s2"), damage("s1")],
  ["two disk faults", false, full("s1"), full("s1")],
  ["damage after a kill", false, damage("s1"), { kind: "kill", servers: ["s1"] }],
])("%s is refused: %s", ([, isRefused, fault, unfinished]) => {
  expect(refuseSharedDisk(fault, [unfinished]) !== undefined).toBe(isRefused);
});
