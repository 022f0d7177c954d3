/**
 * Bytes that violate the protocol: what was expected, what was found, and where.
 *
 * It is not thrown outside this folder. A connection reports it as the reason for its end, and a file reader converts it to
 * an InputError.
 */
export class ProtocolError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "ProtocolError";
  }
}
