import type { DefectFinding } from "../../../results/index.ts";

export const upgradeAfterClose: DefectFinding = {
  id: "upgrade-after-close",
  title: "A local session that is upgraded behind its close keeps its ephemeral znodes",
  narrative: [
    "A client has a local session on the leader. It sends a write, closeSession, and at once the create of an ephemeral znode.",
    "The leader marks the close as local, so it becomes no transaction. It waits behind the write.",
    "The create upgrades the session, and the leader begins to track it as a global one.",
    "The leader applies the close, and stops tracking the session.",
    "The upgrade and the create are committed. This leader never expires the session, so the znode stays.",
  ],
  places: [
    {
      file: "server/quorum/QuorumZooKeeperServer",
      method: "makeUpgradeRequest",
      release: "3.9.5",
      line: 116,
      says: "It upgrades a session whose close is under way.",
    },
    {
      file: "server/quorum/LeaderSessionTracker",
      method: "removeSession",
      release: "3.9.5",
      line: 63,
      says: "A local close also removes the global session.",
    },
  ],
  fix: "A server must not upgrade a session after it has accepted its close.",
  likelihood: "Rare. A well-behaved client sends nothing after closeSession.",
  related: "ZOOKEEPER-3471 fixed the opposite order.",
};
