import {
  type ClientFault,
  type ClientFaultTraits,
  InputError,
  applicationName,
  isClientFault,
  roleOfTarget,
  traitsOfClientFault,
  unnamedRole,
} from "../../model/index.ts";
import { clientsOf, defaultImageOf } from "../../results/index.ts";
import { flagOf } from "../io/terminal/command-line.ts";
import { hintOfNames } from "../io/terminal/names.ts";
import { chooseFaults } from "../schedules/choose-faults.ts";
import type { TimedClientFault } from "../schedules/client-faults.ts";
import { type Aim, drawNodeFaults } from "../schedules/node-faults.ts";
import { faultOfNodeStep } from "../schedules/node-steps.ts";
import type { Schedule, TimedFault } from "../schedules/schedule.ts";
import { type NodeDefinition, groupsOf } from "../workloads/nodes/node-definition.ts";
import { nodesOfCompose } from "./compose-option.ts";
import type { RunSpec } from "./spec.ts";

/** The nodes that a run starts. Throws InputError if its compose file has changed. */
export function nodesOf(spec: RunSpec): readonly NodeDefinition[] {
  const services = spec.compose === undefined ? [] : nodesOfCompose(spec.compose);
  const others = clientsOf(spec).nodes.slice(services.length);
  return [
    ...services,
    ...others.map((name) => ({
      name,
      command: name === applicationName ? spec.app : textFor(name, spec.nodes),
      image: textFor(name, spec.nodeImages) ?? defaultImageOf(spec),
    })),
  ];
}

function textFor(name: string, texts: RunSpec["nodes"] = {}): string | undefined {
  return Object.hasOwn(texts, name) ? texts[name] : undefined;
}

/** The faults of clients that a run draws. An open choice, such as "all", leaves out those that they cannot have. */
export function clientFaultsOf(spec: RunSpec): readonly ClientFault[] {
  const clients = clientsOf(spec);
  // A script of `--app` may not be made for a restart. So it gets only the faults that the user names.
  if (spec.faults === "all" && spec.app !== undefined && !clients.has("names")) return [];
  return chooseFaults(spec.faults).clientFaults.filter((fault) =>
    clients.has(traitsOfClientFault(fault).needs),
  );
}

/** What faults aim at, as far as that is known before the nodes have started. */
export function assumedAims(spec: RunSpec, nodes: readonly NodeDefinition[]): readonly Aim[] {
  const role = clientsOf(spec).has("names") && knowsLeader(spec) ? unnamedRole : undefined;
  return groupsOf(nodes).map((names) => ({ names, role, sessionMs: spec.sessionTimeout, hasSession: true }));
}

/** The faults of a run's nodes. */
export function faultsOfNodes(spec: RunSpec, aims: readonly Aim[]): readonly TimedClientFault[] {
  const { seed, time, faultLength: lengthMs } = spec;
  return drawNodeFaults(clientFaultsOf(spec), {
    seed,
    time,
    aims,
    wholeRound: clientsOf(spec).has("names"),
    lengthMs,
  });
}

function knowsLeader({ probe, election }: RunSpec): boolean {
  return (probe ?? election) !== undefined;
}

/** The faults of clients in a schedule, whether timed or as steps for nodes. */
function clientFaultsIn(
  schedule: Schedule | undefined,
): readonly (Pick<TimedFault, "plan"> & { readonly family: ClientFault })[] {
  const { faults = [], steps = [] } = schedule ?? {};
  return [
    ...faults.flatMap(({ family, plan }) => (isClientFault(family) ? { family, plan } : [])),
    ...steps.flatMap((step) => (step.do === "node" ? (faultOfNodeStep(step) ?? []) : [])),
  ];
}

/** The faults that the clients may get. Some need a preparation. */
export function possibleClientFaults(
  spec: RunSpec,
  schedule: Schedule | undefined,
): ReadonlySet<ClientFault> {
  return new Set([...clientFaultsOf(spec), ...clientFaultsIn(schedule).map(({ family }) => family)]);
}

/** Throws InputError unless the clients have what a fault needs. `subject` names that fault. */
export function requirePart(
  spec: RunSpec,
  subject: string,
  part: ClientFaultTraits["needs"],
  spell: (name: string) => string,
): void {
  const clients = clientsOf(spec);
  if (clients.has(part)) return;
  const complaints = {
    processes: [
      "is a fault of nodes and programs",
      `add ${spell("nodes")} or ${spell("program")}, or leave it out`,
    ],
    sessions: ["needs ZooKeeper's protocol", "leave it out"],
    links: [
      "needs two nodes or more, all in containers",
      `use ${spell("compose")} or ${spell("nodeImages")}, or cut the links with ${spell("faultCommand")}`,
    ],
    faultCommand: [
      "needs nodes and a command, on servers that zabcheck starts",
      `add ${spell("faultCommand")}`,
    ],
  } as const;
  const [problem, hint] = complaints[part === "sessions" && !clients.has("processes") ? "processes" : part];
  throw new InputError(`${subject} ${problem}`, hint);
}

/** Throws InputError if a schedule names a node that the run lacks, or a fault that its nodes cannot have. */
export function requireNodes(spec: RunSpec, schedule: Schedule): void {
  const { nodes, members } = clientsOf(spec);
  const faults = clientFaultsIn(schedule);
  const plans = nodes.length === 0 ? [] : faults.map(({ plan }) => plan);
  const ofSteps = schedule.steps.flatMap((step) => (step.do === "node" ? step.node : []));
  for (const target of [...plans.flatMap((plan) => plan["target"] ?? []).map(String), ...ofSteps]) {
    const role = roleOfTarget(target);
    if (nodes.length === 0)
      throw new InputError(`the schedule names the node ${target}`, "give it with --node");
    if (role === undefined) requireName(target, nodes);
    else if (role !== unnamedRole && spec.probe === undefined)
      throw new InputError(`the schedule names the role ${role}`, "add a --probe that prints it");
    else if (!knowsLeader(spec) && spec.program === undefined)
      throw new InputError("the schedule names the node that leads", "add --probe or --election");
  }
  for (const name of plans.flatMap(({ among = [], from = [] }) => [among, from].flat()))
    requireName(String(name), members);
  for (const { family } of faults) {
    const { peers, needs } = traitsOfClientFault(family);
    if (peers !== undefined)
      requirePart(spec, `the schedule's fault ${family}`, needs, (name) => flagOf(name.replace(/s$/, "")));
  }
}

function requireName(name: string, names: readonly string[]): void {
  if (!names.includes(name))
    throw new InputError(`the schedule names the unknown node '${name}'`, hintOfNames(name, names));
}
