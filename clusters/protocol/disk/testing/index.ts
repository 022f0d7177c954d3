import type { Transaction } from "../../../../model/index.ts";
import { logHeader, logRecord } from "../log-writer.ts";

export { type Snapshot, snapshotFile } from "../snapshot-writer.ts";

/** A complete log file, with `paddingBytes` of preallocated zeros after its records. */
export function logFile(records: readonly (Transaction | Buffer)[], paddingBytes = 0): Buffer {
  return Buffer.concat([
    logHeader(),
    ...records.map((record) => (Buffer.isBuffer(record) ? record : logRecord(record))),
    Buffer.alloc(paddingBytes),
  ]);
}
