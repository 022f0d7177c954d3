import type { DefectFinding } from "../../../results/index.ts";

export const unlinkedLog: DefectFinding = {
  id: "unlinked-log",
  title: "A server deletes its open transaction log, and acknowledges writes into it",
  narrative: [
    "A begins a new log. Its disk is full for a moment, so the file stays empty.",
    "A ends its term, and reads its logs. It deletes the empty one, whose stream is still open.",
    "A joins the leader again. B is cut off. A client writes. A syncs the write to the deleted file, and acknowledges it.",
    "A crashes, and starts without that write.",
    "L is cut off. A and B elect a leader, and neither has the acknowledged write.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "goToNextLog",
      release: "3.9.5",
      line: 729,
      says: "The reader deletes an empty last log, even while the same process writes it.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "append",
      release: "3.9.5",
      line: 290,
      says: "The stream is kept after an error, so no new file is created.",
    },
  ],
  fix: "If the header cannot be written, the server must close the stream, so that the next append creates a file.",
  likelihood:
    "Rare. The disk must be full just when a log begins, and get space again. The server must then restart before its next snapshot.",
  related:
    "The deletion is the fix of ZOOKEEPER-2332. ZOOKEEPER-4882 is about the write that failed, and this is about those after it.",
};
