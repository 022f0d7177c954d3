/** What an ensemble needs beyond settings, such as keys or host names. An empty one is the plain ensemble. */
export interface Deployment {
  /** The servers have `ownStores`, and our clients have certificates. */
  readonly hasClientTls?: boolean;
  /** The servers have `ownStores`. */
  readonly hasQuorumTls?: boolean;
  /** Our clients have a password, which the servers find through `jaasFlag`. */
  readonly hasClientSasl?: boolean;
  /** The servers have a password for each other, in the same file. */
  readonly hasQuorumSasl?: boolean;
}
