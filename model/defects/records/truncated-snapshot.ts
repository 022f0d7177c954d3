import type { ServerDefect } from "../defect.ts";

/** A relative of ZOOKEEPER-1549, which that repair does not cover. The model has no repair for it yet. */
export const truncatedSnapshot: ServerDefect = {
  id: "truncated-snapshot",
  summary:
    "A follower that got transactions by SNAP, and is later told to truncate some of them, exits because its log ends earlier.",
  loses: "a server",
  needs: "a crash between a SNAP and the new epoch, and a next leader that lacks the end of that snapshot",
  method: "FileTxnLog.truncate",
  fixedIn: [],
  tried:
    "Random walks of the model of 3.9.6 found it, with `--transactions 3 --epochs 4 --crashes 2 --committed-log 1` among their bounds, and all other defects repaired. Nobody has tried it on real servers yet.",
};
