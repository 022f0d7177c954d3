import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper2725: ServerDefect = {
  id: "ZOOKEEPER-2725",
  summary: "A multi or a create2 of an ephemeral znode does not upgrade its local session, and is refused.",
  impact: "none",
  needs: "local sessions",
  method: "QuorumZooKeeperServer.checkUpgradeSession",
  since: ["3.5.3"],
  fixedIn: ["3.5.4"],
  mechanisms: [selfEvident("session-not-upgraded")],
};
