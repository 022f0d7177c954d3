import type { ServerDefect } from "../defect.ts";

export const zookeeper2310: ServerDefect = {
  id: "ZOOKEEPER-2310",
  summary:
    "A snapshot that is not synced to the disk is lost with the power, and so are the transactions that the log lacks.",
  loses: "acknowledged writes",
  needs: "a power cut after an election",
  method: "FileTxnSnapLog.save",
  fixedIn: [],
  proposal: "every snapshot is synced to the disk",
  logPatterns: [
    {
      // Seen on 3.9.5, although the tracker says that 3.6.0 fixed it. The server does not sync its first snapshot.
      pattern: /No snapshot found, but there are log entries/,
      summary:
        "Its first snapshot was lost with the power, and it refuses to start with a log and no snapshot.",
      preventsStart: true,
    },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcknowledgedIsKept",
      states: 16,
      bounds: { departures: 2, committedLog: 1, powerCuts: true },
      large: "both",
    },
  ],
};
