import { traitsOf } from "../../../model/fault.ts";
import { failpointFamily } from "./failpoints.ts";
import { targetedFamilies } from "./targeted.ts";
import { clock } from "./clock.ts";
import { clockRate } from "./clock-rate.ts";
import { command } from "./command.ts";
import { corruptLog } from "./corrupt-log.ts";
import { cutAddress } from "./cut-address.ts";
import { delay } from "./delay.ts";
import { diskError } from "./disk-error.ts";
import { diskFull } from "./disk-full.ts";
import type { Family, FaultFamily } from "./fault-family.ts";
import { kill } from "./kill.ts";
import { loss } from "./loss.ts";
import { lostMinority } from "./lost-minority.ts";
import { move } from "./move.ts";
import { partition } from "./partition.ts";
import { pause } from "./pause.ts";
import { powerCut } from "./power-cut.ts";
import { reconfig } from "./reconfig.ts";
import { reset } from "./reset.ts";
import { rollingRestart } from "./rolling-restart.ts";
import { slowDisk } from "./slow-disk.ts";
import { cpuThrottle } from "./cpu-throttle.ts";
import { stalledSnap } from "./stalled-snap.ts";
import { stop } from "./stop.ts";
import { rollback, upgrade } from "./upgrade.ts";

/** The kinds of faults in `--faults all`. To add one, create a file in this folder and list it here. */
export const families: readonly FaultFamily[] = [
  partition,
  loss,
  delay,
  reset,
  kill,
  stop,
  pause,
  powerCut,
  cpuThrottle,
  diskFull,
  diskError,
  slowDisk,
  corruptLog,
  clock,
  clockRate,
  rollingRestart,
  upgrade,
  reconfig,
];

/** Those that real servers can have, on a machine that allows them. */
export const dockerFamilies: readonly FaultFamily[] = families.filter(
  ({ needs }) => traitsOf(needs).isSimulated !== true,
);

/**
 * Also includes those that must be named: `rollback` repeats `upgrade`, `command` is the user's own, and the
 * others need servers that are set up for them.
 */
export const plainFamilies: readonly FaultFamily[] = [
  ...families,
  rollback,
  command,
  move,
  cutAddress,
  lostMinority,
  stalledSnap,
];

/** Their victims stop answering without closing a connection, so a peer's thread may wait for them forever. */
export const silencingFamilies: readonly FaultFamily[] = [partition, pause, move, stalledSnap];

/** Also includes the families that aim at a moment in the protocol, or in the code. */
export const allFamilies: readonly Family[] = [...plainFamilies, ...targetedFamilies, failpointFamily];
