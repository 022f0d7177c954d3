import { unbrokenLog } from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import { InputError, type Transaction } from "../../../model/index.ts";

/** The committed transactions in servers' folders. Throws InputError if they have none. */
export function loggedTransactions(folders: readonly string[]): readonly Transaction[] {
  const { records } = unbrokenLog(readServerDisks(folders));
  if (records.length === 0)
    throw new InputError(
      `--logs: ${folders.join(", ")} has no transactions`,
      "give the dataLogDir of a server, which holds version-2/log.*",
    );
  return records.map(({ transaction }) => transaction);
}
