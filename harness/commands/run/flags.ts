import type { KnownDefects } from "../../terminal/known-defects.ts";

/** The options of `zabcheck run`, in commander's form. */
export interface RunFlags {
  readonly cluster: string;
  readonly servers: number;
  readonly observers?: number;
  readonly faults: string;
  /** A file. By default, the seed determines the faults. */
  readonly schedule?: string;
  readonly printSchedule?: boolean;
  readonly time: number;
  readonly seed?: number;
  readonly clients: number;
  readonly rate?: number;
  readonly sessionTimeout: number;
  /** A system other than ZooKeeper: "etcd". */
  readonly system?: string;
  /** The command line of a third-party program, whose copies are the clients. */
  readonly subject?: string;
  /** The image of the containers that they run in. */
  readonly subjectImage?: string;
  readonly option: { readonly [name: string]: string };
  readonly defect?: string;
  readonly image?: string;
  readonly release?: string;
  readonly upgradeTo?: string;
  readonly publish?: number;
  /** The servers of an ensemble that is already running: "zk1:2181,zk2:2181". */
  readonly connect?: string;
  readonly yes?: boolean;
  readonly credentials?: string;
  readonly faultCommand?: string;
  /** A file, or the list itself. */
  readonly logPatterns?: string;
  readonly knownDefects?: KnownDefects;
  /** False with --no-messages. */
  readonly messages?: boolean;
  readonly diskEvents?: boolean;
  readonly results: string;
  readonly json?: boolean;
}
