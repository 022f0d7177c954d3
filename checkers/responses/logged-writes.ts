import { type TransactionHeader, isWrite } from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import { type Exchange, hasSessionId } from "./exchanges.ts";

/* Finds the request that a logged transaction stems from. The request's `xid` is the transaction's `cxid`. */

/** The writes of a history by the header of their transactions. */
export function writesByHeader(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = new Map(
    exchanges
      .filter(({ request }) => isWrite(request))
      .map((exchange) => [`${exchange.connection.session} ${exchange.completion.xid}`, exchange]),
  );
  return ({ session, cxid }) => writes.get(`${session} ${cxid}`);
}

/**
 * Like `writesByHeader`, for clients whose session may be unknown, and that may count their xids again on
 * each connection.
 */
export function writesByZxid(
  exchanges: readonly Exchange[],
): (header: TransactionHeader) => Exchange | undefined {
  const writes = groupBy(
    exchanges.filter(({ request }) => isWrite(request)),
    ({ completion }) => `${completion.zxid} ${completion.xid}`,
  );
  return ({ zxid, cxid, session }) =>
    writes
      .get(`${zxid} ${cxid}`)
      ?.find(({ connection }) => connection.session === session || !hasSessionId(connection));
}
