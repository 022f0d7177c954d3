import type { DefectFinding } from "../../../results/index.ts";

export const paddedLog: DefectFinding = {
  id: "padded-log",
  title: "Preallocation writes a zero into a record of the transaction log",
  narrative: [
    "A server appends a record that is larger than preAllocSize. It reaches the file at once.",
    "Before the next flush, the server appends another record. It extends the file if the last flush ended within 4 KiB of the planned size.",
    "It computes the new size from the position of the last flush, and writes a zero there: into the first record.",
    "It acknowledges both writes.",
    "At its next start, the checksum is wrong, and it exits.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "append",
      release: "3.9.5",
      line: 310,
      says: "The position that it passes leaves out the records since the last flush.",
    },
    {
      file: "server/persistence/FilePadding",
      method: "padFile",
      release: "3.9.5",
      line: 82,
      says: "The file is extended by writing its new last byte, even if it is longer already.",
    },
  ],
  fix: "The position for the padding must include the bytes that were not flushed.",
  likelihood:
    "Unlikely with the default of 64 MiB. It needs no fault if preAllocSize is near the size of a value, and can then stop all servers. zabcheck sets 64 KiB.",
  related:
    "ZOOKEEPER-2249 had the same effect. The position seems to come from ZOOKEEPER-4714; we have not bisected that.",
};
