/**
 * Bytes that violate the protocol: what was expected, what was found, and where.
 *
 * Whoever decodes the bytes catches it. A connection reports it as the reason for its end, and the reader of
 * a disk as damage to a file.
 */
export class ProtocolError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "ProtocolError";
  }
}

/** A reply to another request than the oldest open one. */
export class UnexpectedXid extends ProtocolError {
  readonly expected: number;
  readonly found: number;
  /** Of the reply. */
  readonly zxid: number;

  constructor(expected: number, found: number, zxid: number) {
    super(`xid: expected ${expected}, the oldest open request's, found ${found}`);
    this.expected = expected;
    this.found = found;
    this.zxid = zxid;
  }
}

/** A zxid that does not fit into a safe integer. That is our limit, and not one of ZooKeeper. */
export class EpochTooLarge extends ProtocolError {}
