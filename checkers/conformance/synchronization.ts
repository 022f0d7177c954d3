import type { ZabZxid } from "../../model/zab/index.ts";
import { Impossible } from "./deviation.ts";
import type { LearnerConnection } from "./links.ts";
import type { ModelServers } from "./model-servers.ts";
import { later, same } from "./zxids.ts";

/** Throws Impossible if the learner, whose history ended with `last`, does not get its leader's history. */
export function refuseWrongSync(servers: ModelServers, link: LearnerConnection, last: ZabZxid): void {
  const { leader: i, learner: j, sync } = link;
  const { mode, zxid, proposals } = sync;
  if (mode === "SNAP") return;
  const kept = mode === "TRUNC" ? servers.lastBefore(i, zxid) : last;
  const wanted = servers.historyFrom(i, kept);
  if (wanted === undefined) {
    throw new Impossible(i, {
      kind: "sync-keeps-transactions",
      details: { zxid: kept, learner: j, mode: mode! },
    });
  }
  const given = proposals.filter((each) => later(each, kept));
  const lacking = wanted.find((each, at) => given[at] === undefined || !same(each, given[at]));
  if (lacking !== undefined) {
    throw new Impossible(i, {
      kind: "sync-omits-transactions",
      details: { zxid: lacking, learner: j, mode: mode! },
    });
  }
  if (given.length > wanted.length) {
    throw new Impossible(i, {
      kind: "sync-keeps-transactions",
      details: { case: "gives-unknown", zxid: given[wanted.length]!, learner: j },
    });
  }
}
