import type { RunContext } from "../../clients/run-context.ts";
import {
  type ProgramStep,
  copiesIn,
  isProgramFault,
  parseProgramStep,
} from "../../schedules/program-steps.ts";
import type { ProgramClient } from "../../workloads/programs/client.ts";
import { writerNumber } from "../../workloads/programs/configuration-task.ts";
import type { PlanName } from "../../workloads/programs/task.ts";
import type { Director } from "./director.ts";
import { Configuration, Group } from "./shared-state.ts";
import { type FaultTrial, noMoreFaults } from "./trials.ts";
import { TurnDirector, type Turns } from "./turns.ts";
import { ViewDirector } from "./views.ts";

/** How the search tests the programs of one workload. */
export interface Plan {
  /** The first one is the stored run of a search that passes. */
  readonly scenarios: readonly Scenario[];
  /** It ends every trial. */
  readonly lastStep: ProgramStep;
  /** What its steps may ask of a copy. */
  readonly requests: readonly ProgramStep["act"][];
  /** The events that the check of a later trial needs, because a response may still show their effect. */
  readonly lastingEvents: readonly string[];
  direct(clients: readonly ProgramClient[], context: RunContext): Director;
}

/** One without `firstFaultStep` takes seconds, so it gets no faults. */
type Scenario = readonly [
  name: string,
  script: string,
  options?: Pick<FaultTrial, "firstFaultStep" | "isFirstTurn">,
];

const two = "c0 joins, c1 joins";
const three = "c0 joins, c1 joins, c2 joins";
const allExpire = "disconnect c0, disconnect c1, expire c1, expire c0, time passes, resume c0, resume c1";
/** Meanwhile the servers delete the empty containers. */
const staysEmpty = "c0 leaves, c1 leaves, time passes, c0 joins";
const firstTurn = { firstFaultStep: 0, isFirstTurn: true };
const catchUp: ProgramStep = { do: "program", act: "all catch up" };

function planOfTurns(turns: Turns, middleGoes: string): Plan {
  return {
    scenarios: [
      ["hand-over and rejoin", `${two}, c0 leaves, c0 joins, c1 leaves`, { firstFaultStep: 0 }],
      ["a waiter in the middle goes", `${three}, ${middleGoes}, c0 leaves`, { firstFaultStep: 2 }],
      ["the holder's session expires", `${two}, expire c0, c1 leaves`, { firstFaultStep: 1 }],
      ["a first turn", two, firstTurn],
      ["the holder hears nothing", `${two}, silence c0, time passes, resume c0`],
      ["all servers are down", `${two}, outage, time passes`],
      ["a long hold", `${two}, time passes, time passes, time passes`],
      ["nobody takes part", `${two}, ${staysEmpty}`],
      ["the holder is cut off", `${two}, disconnect c0, expire c0, time passes, resume c0`],
      ["the holder dies", `${two}, c0 dies, time passes`],
      ["a waiter in the middle dies", `${three}, c1 dies, time passes`],
      ["all sessions expire", `${two}, ${allExpire}`],
      ["all servers are down, with two waiters", `${three}, outage, time passes`],
    ],
    lastStep: { do: "program", act: "all take turns" },
    requests: ["joins", "leaves"],
    lastingEvents: [],
    direct: (clients, context) => new TurnDirector(clients, turns, context),
  };
}

// A later change can repair a view, so these scenarios end soon after their faults. Some programs set their
// watch only when they are first asked, so the copies read early.
const group = "c0 reads, c0 joins, c1 reads, c1 joins";
const followed = "c0 writes, c1 reads";

export const plans: Readonly<Record<PlanName, Plan>> = {
  "leader-election": planOfTurns({ take: "lead", give: "leave" }, "c1 leaves"),
  // Nobody can be asked to stop waiting for a lock.
  lock: planOfTurns({ take: "acquire", give: "release" }, "expire c1"),
  membership: {
    scenarios: [
      ["members join", `${group}, c0 reads`, { firstFaultStep: 2 }],
      ["a member leaves and rejoins", `${group}, c1 leaves, c1 joins`, { firstFaultStep: 4 }],
      ["a member leaves", `${group}, c1 leaves`, { firstFaultStep: 4 }],
      ["a member's session expires", `${group}, expire c0`, { firstFaultStep: 4 }],
      ["a first join", "c0 reads, c0 joins, c1 joins", firstTurn],
      ["a member returns while its old session lives", `${group}, c0 dies`],
      [
        "the group changes while a session is lost",
        `${group}, disconnect c0, expire c0, c1 leaves, resume c0`,
      ],
      [
        "a member leaves while its session is lost",
        `${group}, disconnect c0, expire c0, c0 leaves, resume c0`,
      ],
      ["a session expires twice", `${group}, expire c0, time passes, expire c0`],
      ["a member hears nothing", `${group}, silence c0, time passes, resume c0`],
      ["all servers are down", `${group}, outage`],
      ["all sessions expire", `${group}, ${allExpire}`],
      ["the group stays empty", `${group}, ${staysEmpty}`],
      ["a long stay", `${group}, time passes, time passes, time passes`],
    ],
    lastStep: catchUp,
    requests: ["joins", "leaves", "reads"],
    lastingEvents: ["join", "leave", "killed"],
    direct: (clients, context) => new ViewDirector(clients, new Group(clients), context),
  },
  configuration: {
    scenarios: [
      ["an update", `${followed}, c0 writes`, { firstFaultStep: 1 }],
      ["two updates", `${followed}, c0 writes, c0 writes`, { firstFaultStep: 2 }],
      ["a reader's session expires", `${followed}, expire c1`, { firstFaultStep: 2 }],
      ["a first update", "c1 reads, c0 writes", firstTurn],
      ["an update while a session is lost", `${followed}, disconnect c1, expire c1, c0 writes, resume c1`],
      ["a session expires twice", `${followed}, expire c1, time passes, expire c1`],
      ["a reader hears nothing", `${followed}, silence c1, c0 writes, time passes, resume c1`],
      ["a reader dies", `${followed}, c1 dies`],
      ["the writer dies", `${followed}, c0 dies`],
      ["all servers are down", `${followed}, outage`],
      ["all sessions expire", `${followed}, ${allExpire}`],
      ["a long rest", `${followed}, time passes, time passes, time passes`],
    ],
    lastStep: catchUp,
    requests: ["writes", "reads"],
    lastingEvents: ["write"],
    direct: (clients, context) => new ViewDirector(clients, new Configuration(clients), context),
  },
};

/** The scenarios for at most this many copies, as trials without faults. */
export function scenariosFor({ scenarios, lastStep }: Plan, copies: number): readonly FaultTrial[] {
  return scenarios
    .map(([scenario, script, options]): FaultTrial => {
      const steps = [...script.split(", ").map((text) => parseProgramStep(text)!), lastStep];
      return { scenario, steps, faults: [], firstFaultStep: noMoreFaults, kind: "", ...options };
    })
    .filter(({ steps }) => copiesIn(steps) <= copies);
}

/** False for a step of another workload. */
export function hasStep({ requests, lastStep }: Plan, step: ProgramStep): boolean {
  if (step.act === "writes" && step.client !== writerNumber) return false;
  return isProgramFault(step) || [...requests, lastStep.act, "resume", "time passes"].includes(step.act);
}
