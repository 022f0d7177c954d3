import { drawTargetedPace } from "../../schedules/targeted-schedule.ts";
import { clientsOf } from "../../../results/index.ts";
import { composeFile } from "../compose-option.ts";
import {
  type ComposeOption,
  type Assignments,
  type RunOption,
  assignments,
  byNode,
  text,
  timeSpan,
  wholeNumber,
  repeated,
  znodePath,
} from "../option-kinds.ts";

/** The clients of a run, which may be the user's programs or nodes. */
export class ClientOptions {
  readonly clients: RunOption<number> = {
    ...wholeNumber(1, 1000),
    group: "Clients",
    help: "number of clients",
    isHarmless: true,
    // Each copy of a program needs memory.
    default: {
      described: "10; 3 programs; one for each node",
      derive(spec) {
        const clients = clientsOf(spec);
        if (clients.has("relay")) return Math.max(1, clients.nodes.length);
        return clients.has("contract") ? 3 : 10;
      },
    },
  };
  readonly rate: RunOption<number> = {
    ...wholeNumber(0, 1_000_000),
    group: "Clients",
    help: "operations per second of all clients together; 0 for as many as possible",
    isHarmless: true,
    // In virtual time, each operation costs real time. Real servers should be kept busy, unless others use
    // them too.
    default: {
      described:
        "1000 embedded, 2000 in Docker, 100 with --connect, 50 to nodes; less with --faults targeted",
      derive(spec, kind) {
        if (clientsOf(spec).has("names")) return 50;
        if (spec.faults === "targeted") return drawTargetedPace(spec.seed).rate;
        return kind === "embedded" ? 1000 : kind === "connected" ? 100 : 2000;
      },
    },
  };
  readonly sessionTimeout: RunOption<number, string> = {
    ...timeSpan,
    group: "Clients",
    help: "session timeout that clients request",
    isHarmless: true,
    default: "2s",
  };
  readonly options: RunOption<Assignments<string>, Assignments<string | number | boolean>> = {
    ...assignments,
    group: "Clients",
    help: "an option of the workload; may be repeated",
    mayHoldSecret: true,
    isHarmless: true,
    default: {},
  };
  readonly program: RunOption<string | undefined> = {
    ...text("command"),
    group: "Clients",
    help: "clients are copies of this program, such as 'python my_election.py' (docs/programs.md)",
    mayHoldSecret: true,
  };
  readonly app: RunOption<string | undefined> = {
    ...text("command"),
    group: "Clients",
    help: "instead of a workload: any application that connects to $ZABCHECK_SERVERS (docs/nodes.md)",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly compose: RunOption<ComposeOption | undefined, ComposeOption | string> = {
    ...composeFile,
    group: "Your system",
    help: "the services of this compose file are your nodes (docs/guides/system.md)",
    clusters: ["embedded", "docker", "connected"],
  };
  readonly nodes: RunOption<Assignments<string> | undefined> = {
    ...byNode("command"),
    group: "Your system",
    help: "nodes of your system, and their command: n1,n2=./start.sh (docs/nodes.md)",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly nodeImages: RunOption<Assignments<string> | undefined> = {
    ...byNode("image"),
    group: "Your system",
    help: "run these nodes in containers of this image; without --node, with its own command",
    clusters: ["embedded", "docker", "connected"],
  };
  readonly probe: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your system",
    help: "exits with 0 if the node $ZABCHECK_NODE leads, or prints 'holds ROLE'; it runs all the time, for each node",
    mayHoldSecret: true,
  };
  readonly verify: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your system",
    help: "runs once after the faults, and exits with 0 if all is well, or with 2 if it cannot tell",
    mayHoldSecret: true,
  };
  readonly election: RunOption<string | undefined> = {
    ...text("path", znodePath),
    group: "Clients",
    help: "with --node, --app or --listen: check the election or lock at this znode",
    isHarmless: true,
  };
  readonly guards: RunOption<readonly string[] | undefined> = {
    ...repeated("path", znodePath),
    group: "Clients",
    help: "only the owner of --election may write this znode and those below it; may be repeated",
    isHarmless: true,
  };
  readonly programImage: RunOption<string | undefined> = {
    ...text("name"),
    group: "Clients",
    help: "run the copies, or the application, in containers of this image, not as processes",
  };
}
