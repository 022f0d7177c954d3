import type { DefectFinding } from "../../../results/index.ts";

export const monitorThrows: DefectFinding = {
  id: "monitor-throws",
  title: "The admin command monitor throws while the server does not serve",
  narrative: [
    "A server ends its term, and takes its ZooKeeperServer away from the admin server.",
    "A monitoring tool calls /commands/monitor during the election.",
    "The server logs a NullPointerException, and answers with the status 500. Most other commands answer that it does not serve.",
  ],
  places: [
    {
      file: "server/admin/Commands",
      method: "MonitorCommand.runGet",
      release: "3.9.5",
      line: 600,
      says: "The command declares that it needs no server, but it reads its first values from one.",
    },
    {
      file: "server/quorum/Learner",
      method: "shutdown",
      release: "3.9.5",
      line: 913,
      says: "The admin server has no server from here until the next term. A leader does the same.",
    },
  ],
  fix: "Without a server, the command should return only the values of the metrics provider, or answer that the server does not serve.",
  likelihood: "Certain for each call during an election. Only the monitoring is harmed.",
  related: "It came with ZOOKEEPER-3353.",
};
