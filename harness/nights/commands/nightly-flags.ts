import type { KnownDefects } from "../../terminal/index.ts";
import type { QueueAddress } from "../queue/address.ts";

/** The options of `zabcheck nightly`. */
export interface NightlyFlags {
  readonly print?: boolean;
  readonly time?: number;
  /** The releases for the plans `docker` and `hunt`, separated by commas. */
  readonly release?: string;
  readonly memory?: number;
  readonly processors?: number;
  readonly seed?: number;
  readonly fresh?: boolean;
  readonly queue?: QueueAddress;
  readonly logPatterns?: string;
  readonly knownDefects?: KnownDefects;
  readonly results: string;
  readonly json?: boolean;
}
