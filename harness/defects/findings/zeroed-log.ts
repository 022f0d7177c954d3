import type { DefectFinding } from "../../../results/index.ts";

export const zeroedLog: DefectFinding = {
  id: "zeroed-log",
  title: "After a failed header, a server pads its new log with zeros and cannot start",
  narrative: [
    "A restarts, and begins a new log while it synchronizes. Its disk is full, so the header stays in the stream's buffer.",
    "A gives up, and joins the leader again in the same process.",
    "The next append finds an open stream, and preallocates the file.",
    "A is restarted before a flush succeeds. The log has nothing but zeros.",
    "A refuses to start, until somebody deletes that file.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "append",
      release: "3.9.5",
      line: 301,
      says: "If this flush fails, the stream stays open, and the next call pads a file without a header.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "inStreamCreated",
      release: "3.9.5",
      line: 750,
      says: "Zeros in place of the header end the start.",
    },
  ],
  fix: "If the header cannot be written, the server must close and delete the file.",
  likelihood:
    "Rare. The disk must be full just when a log begins, and accept the padding but no flush before the restart.",
  related: "The fix of ZOOKEEPER-2332 deletes the last log only if it is empty.",
};
