import type { DefectFinding } from "../../../results/index.ts";

export const crashInTruncate: DefectFinding = {
  id: "crash-in-truncate",
  title: "A crash in FileTxnLog.truncate leaves a hole in the log, and the server cannot start",
  narrative: [
    "B leads. A and B log write 1.",
    "Only B logs write 2, in the same file, and write 3, in the next one.",
    "B is cut off. A leads a new epoch, and tells B to truncate its log to write 1.",
    "B cuts write 2 from the first file, and dies before it deletes the second.",
    "B starts, finds write 3 right after write 1, and exits. It does so at every start.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "truncate",
      release: "3.9.5",
      line: 492,
      says: "It shortens the file that has the zxid, and then deletes the later files, the oldest first.",
    },
    {
      file: "server/ZKDatabase",
      method: "addCommittedProposal",
      release: "3.9.5",
      line: 333,
      says: "From 3.9.4 on, it refuses a transaction that skips a zxid.",
    },
  ],
  fix: "`truncate` must work from the end: delete the later files, the newest first, and shorten the last remaining one afterwards. The log is then a prefix of the old one at every moment.",
  likelihood:
    "Rare. A server must begin a new log among the transactions that it later truncates, and die between two calls. A small `snapCount` makes the first more likely.",
};
