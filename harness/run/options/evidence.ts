import { type WrittenLogPattern, readLogPatterns } from "../analysis/log-patterns.ts";
import { type RunOption, listOrFile, onOrOff, zookeeperInDocker } from "../option-kinds.ts";

/** What a run records. */
export class EvidenceOptions {
  readonly logPatterns: RunOption<
    readonly WrittenLogPattern[] | undefined,
    readonly WrittenLogPattern[] | string
  > = {
    ...listOrFile(readLogPatterns, (patterns) => patterns),
    group: "Evidence",
    help: "additional patterns for the servers' logs, as JSON (see zabcheck diagnose --help)",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly messages: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    // The default is true, so this describes the flag --no-messages.
    help: "do not record and check the messages between real servers",
    isHarmless: true,
    default: true,
  };
  readonly diskEvents: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record each transaction, sync and epoch that a server writes (slower)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
  readonly blockingCalls: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record each blocking call of the servers, with its thread and monitors (slower; docs/coverage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
  readonly coverage: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record which code the servers execute, with JaCoCo; a nightly run reports it (docs/coverage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
}
