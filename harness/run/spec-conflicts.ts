import { InputError, namesRelease, traitsOfClientFault } from "../../model/index.ts";
import { clientsOf } from "../../results/index.ts";
import { chooseFaults, silentMinority } from "../schedules/choose-faults.ts";
import { builtInNames } from "../workloads/index.ts";
import { requirePart } from "./prepare-nodes.ts";
import { type RunSpec, hasFailpoints } from "./spec.ts";
import { runKindOf } from "./kind-of-run.ts";

/** An option's name as the user wrote it: as a flag, or as a key of a plan. */
type Spell = (name: string) => string;

/** Throws InputError if options do not fit each other. */
export function refuseConflicts(spec: RunSpec, spell: Spell): void {
  const faults = chooseFaults(spec.faults);
  refuseSeveralBuilds(spec, spell);
  refuseOtherWorkloads(spec, spell);
  refuseAppConflicts(spec, spell);
  refuseNodeConflicts(spec, spell);
  refuseFaultConflicts(spec, faults, spell);
  if (spec.path !== undefined) refusePathConflicts(spec, spell);

  if (spec.system !== undefined && spec.cluster === "embedded")
    throw new InputError(
      `${spell("system")} does not apply to the embedded ensemble`,
      `leave ${spell("cluster")} out`,
    );
  if (
    spec.programImage !== undefined &&
    spec.program === undefined &&
    (spec.app ?? spec.nodes ?? spec.nodeImages) === undefined
  )
    throw new InputError(
      `${spell("programImage")} is for programs`,
      `add ${spell("program")}, or leave it out`,
    );
}

function refuseSeveralBuilds(spec: RunSpec, spell: Spell): void {
  const [build, otherBuild] = (["image", "distribution", "release"] as const).filter(
    (name) => spec[name] !== undefined,
  );
  if (build !== undefined && otherBuild !== undefined) throw exclusionError(build, otherBuild, spell);
  if (spec.image !== undefined && spec.java !== undefined) throw exclusionError("image", "java", spell);
  if (
    spec.baseline !== undefined &&
    !namesRelease(spec.baseline) &&
    runKindOf(spec).comparedCheck === undefined
  )
    throw new InputError(
      `${spell("baseline")}: '${spec.baseline}' is no release`,
      "only a run among modelled peers can be compared with a build or a revision",
    );
  if (spec.upgradeFrom !== undefined && spec.upgradeTo !== undefined)
    throw exclusionError("upgradeFrom", "upgradeTo", spell);
}

/** Such a kind of run is its own workload and schedule, on one server. */
function refuseOtherWorkloads({ cluster, workload, faults, release }: RunSpec, spell: Spell): void {
  const { onlyWorkload } = runKindOf({ cluster });
  if (onlyWorkload === undefined) return;
  const kind = `${spell("cluster")} ${cluster}`;
  if (workload !== onlyWorkload)
    throw new InputError(
      `the workload ${workload} does not apply to ${kind}`,
      `leave it out, or name it ${onlyWorkload}`,
    );
  if (faults !== "none") throw new InputError(`${spell("faults")} does not apply to ${kind}`, "leave it out");
  if (release?.includes("+") === true) throw new InputError(`${kind} tests one server`, "give one release");
}

/** A path fixes the clients, the faults and the ensemble, and its model has no patches. */
function refusePathConflicts(spec: RunSpec, spell: Spell): void {
  if (spec.workload !== "register")
    throw new InputError(`${spell("path")} needs the workload register`, "run register");
  const fixed = {
    faults: "none",
    patches: "none",
    servers: 3,
    observers: 0,
    vary: false,
    dimensions: "none",
    schedule: null,
    program: null,
  };
  for (const [name, value] of Object.entries(fixed))
    if ((spec[name as keyof typeof fixed] ?? value) !== value) throw exclusionError("path", name, spell);
}

function refuseNodeConflicts(spec: RunSpec, spell: Spell): void {
  const clients = clientsOf(spec);
  const [named, other] = (["compose", "nodes", "nodeImages"] as const).filter(
    (name) => spec[name] !== undefined,
  );
  if (named === "compose" && other !== undefined) throw exclusionError(named, other, spell);
  if (named !== undefined && spec.listen !== undefined) throw exclusionError(named, "listen", spell);
  if (spec.verify !== undefined && clients.nodes.length === 0)
    throw dependencyError("verify", "nodes", spell);
  if (spec.probe !== undefined && clients.members.length < 2)
    throw new InputError(`${spell("probe")} needs two nodes`, `give them with ${spell("nodes")}`);
  if (spec.faultCommand !== undefined && spec.connect === undefined && named === undefined)
    throw new InputError(
      `${spell("faultCommand")} does not apply to servers that zabcheck starts`,
      `leave it out, or use ${spell("connect")} or ${spell("nodes")}`,
    );
  if (named === undefined || spec.program === undefined) return;

  if (spec.workload === "app")
    throw new InputError(
      `${spell("program")} beside nodes needs a workload`,
      "name one: register, compare-and-set, set, counter, queue, sequential-ids or lock",
    );
  const areInContainers = named === "compose" || clients.members.every((name) => spec.nodeImages?.[name]);
  if (spec.programImage !== undefined && !areInContainers)
    throw new InputError(
      `copies in containers cannot reach nodes that run outside of one`,
      `add ${spell("nodeImages")}, or leave ${spell("programImage")} out`,
    );
}

function refuseAppConflicts(spec: RunSpec, spell: Spell): void {
  const recording = (["app", "listen", "compose", "nodes", "nodeImages"] as const).find(
    (name) => spec[name] !== undefined,
  );
  if (spec.workload === "app" && recording === undefined)
    throw new InputError(
      "the workload app needs a command",
      `give it with ${spell("nodes")} or ${spell("app")}`,
    );
  if (spec.workload === "counter" && spec.program === undefined)
    throw new InputError("the workload counter needs a program", `give it with ${spell("program")}`);
  if (spec.program !== undefined) {
    if (recording === "app" || recording === "listen") throw exclusionError(recording, "program", spell);
  } else if (recording !== undefined) {
    if (builtInNames.includes(spec.workload))
      throw new InputError(
        `${spell(recording)} replaces the workload ${spec.workload}`,
        clientsOf(spec).has("names")
          ? `leave the workload out, or give its clients with ${spell("program")}`
          : "leave the workload out, or name it app",
      );
    if (spec.clients !== Math.max(1, clientsOf(spec).nodes.length))
      throw exclusionError(recording, "clients", spell);
  }

  const ofSearch = (["pairs", "continue"] as const).find((name) => spec[name]);
  if (ofSearch !== undefined && spec.faults !== "systematic" && !runKindOf(spec).options?.includes(ofSearch))
    throw new InputError(
      `${spell(ofSearch)} does not apply to faults that are not systematic`,
      "leave it out",
    );
  if (spec.election !== undefined && recording === undefined) throw dependencyError("election", "app", spell);
  if (spec.guards !== undefined && spec.election === undefined)
    throw dependencyError("guards", "election", spell);
}

function refuseFaultConflicts(
  spec: RunSpec,
  { families, clientFaults, isOpen }: ReturnType<typeof chooseFaults>,
  spell: Spell,
): void {
  // "failpoints" may stand beside a schedule. That replays a search: the schedule has its injections, and the
  // option makes the run draw the same settings for the servers.
  const drawsFaults = families.length > 0 && !hasFailpoints(spec);
  if (spec.schedule !== undefined && drawsFaults) throw exclusionError("schedule", "faults", spell);

  const isDrawn = families.length + clientFaults.length > 0;
  if (spec.faultLength !== undefined && !isDrawn)
    throw new InputError(
      `${spell("faultLength")} does not apply to a run that draws no faults`,
      `add ${spell("faults")}, or leave it out`,
    );

  // With `vary`, the seed may have drawn it.
  if (spec.faults === silentMinority && (spec.servers ?? 3) < 3 && !spec.vary)
    throw new InputError(
      `${spell("faults")}: ${silentMinority} needs three voters, because fewer have no minority`,
      `raise ${spell("servers")}, or choose other faults`,
    );

  // An open choice, such as "all", leaves out the faults that do not fit.
  if (isOpen) return;
  if (clientsOf(spec).has("faultCommand") && families.some(({ needs }) => needs === "command"))
    throw new InputError(
      `${spell("faults")}: command is a fault of your own ensemble`,
      "for nodes, write command-node",
    );
  for (const fault of clientFaults)
    requirePart(spec, `${spell("faults")}: ${fault}`, traitsOfClientFault(fault).needs, spell);
}

function exclusionError(one: string, other: string, spell: Spell): InputError {
  return new InputError(`${spell(one)} and ${spell(other)} exclude each other`, "give one of them");
}

function dependencyError(option: string, needed: string, spell: Spell): InputError {
  return new InputError(`${spell(option)} needs ${spell(needed)}`, "add that, or leave it out");
}
