import { type RunOption, onOrOff, text } from "../option-kinds.ts";

const connectedClusters = ["connected"] as const;

/** An ensemble that already runs. */
export class ConnectedOptions {
  readonly connect: RunOption<string | undefined> = {
    ...text("servers"),
    group: "Your own ensemble",
    help: "use an ensemble that is already running, such as zk1:2181,zk2:2181 (docs/connect.md)",
  };
  readonly credentials: RunOption<string | undefined> = {
    ...text("file"),
    group: "Your own ensemble",
    help: "a password and TLS keys, as JSON",
    clusters: connectedClusters,
  };
  readonly listen: RunOption<string | undefined> = {
    ...text("ports"),
    group: "Your own ensemble",
    help: "record an application that you start: a PORT of the loopback, or HOST:PORT, for each server",
    clusters: connectedClusters,
  };
  readonly faultCommand: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your own ensemble",
    help: "a command of yours that breaks something there, or around one of your nodes, and undoes that",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly yes: RunOption<boolean> = {
    ...onOrOff,
    group: "Your own ensemble",
    help: "do not ask before using an ensemble on other machines",
    default: false,
  };
}
