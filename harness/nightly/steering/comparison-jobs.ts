import { type BlockingCall, formatFrame } from "../../../clusters/index.ts";
import type { FaultPlan } from "../../schedules/faults/fault-family.ts";
import type { WrittenSchedule } from "../../schedules/schedule.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import type { Job, JobPurpose } from "../plan/job.ts";
import { unlessRefused } from "../plan/jobs-of-plan.ts";
import { jobId, runJob } from "../plan/make-job.ts";

/** A short run that both builds take. */
export interface Scenario {
  readonly name: string;
  readonly dimensions: string;
  readonly set: Readonly<Record<string, string | number | boolean>>;
  /** A plan has room for it if its jobs take at least this long together. */
  readonly plannedMsMin: number;
}

/** Each setting that sends a call through other code is on in one of them, and off in the other. */
export const scenarios: readonly Scenario[] = [
  {
    name: "snap",
    dimensions: "purge,async-sockets,host-names,many-acls",
    set: { snapCount: 200, forceSnapshotSync: true },
    plannedMsMin: 8 * 60_000,
  },
  {
    name: "diff",
    dimensions: "netty,local-sessions,observer,quorum-tls",
    set: { snapCount: 200 },
    plannedMsMin: 40 * 60_000,
  },
];

/** A follower rejoins, and then another server becomes the leader. */
const steps = [
  ...["wait 3s", "kill A", "wait 1s", "start A", "wait until A serves or 30s", "wait 1s"],
  ...["kill L", "wait until A is down or 5s", "wait until A serves or 30s"],
  ...["start L", "wait until L serves or 30s", "wait 2s", "end"],
];

/** All jobs have the same seed, so that their dimensions draw the same settings. */
const common = { cluster: "docker", seed: 1, rate: 100, clients: 4, messages: false } as const;

/** The steps end such a run long before its `time`. */
const expectedMs = 50_000;

/** What the user has said about the servers. The rest of a job's options belongs to the plan. */
const optionsOfServers = [
  "image",
  "distribution",
  "release",
  "fixed",
  "config",
  "set",
  "jvm",
  "logPatterns",
] as const;

function jobWith(
  scenario: Scenario,
  planned: RunOptions,
  options: RunOptions,
  purpose: JobPurpose,
  id: string,
): Job | undefined {
  const servers = Object.fromEntries(optionsOfServers.map((name) => [name, planned[name]]));
  const all = { ...common, ...servers, set: { ...scenario.set, ...planned.set }, ...options };
  // A user's own zoo.cfg excludes most dimensions.
  const spec = [scenario.dimensions, "none"]
    .map((dimensions) => unlessRefused(() => parseRunSpec("api", { ...all, dimensions })))
    .find((each) => each !== undefined);
  return spec && { ...runJob(spec.workload, spec), id, purpose };
}

/**
 * One job on the build, and the same on the baseline. They have no patches, because a patch that fits only one
 * of them would be a difference.
 */
export function observingJobs(
  scenario: Scenario,
  round: number,
  planned: RunOptions,
  baseline: string,
): readonly Job[] {
  const options = { schedule: steps, time: "120s", blockingCalls: true };
  const stock = { release: baseline, image: undefined, distribution: undefined, fixed: undefined };
  const idOf = (side: string): string => jobId("compare", scenario.name, String(round), side);
  return [
    jobWith(scenario, planned, options, "observe build", idOf("build")),
    jobWith(scenario, planned, { ...options, ...stock }, "observe baseline", idOf("baseline")),
  ].flatMap((job) => (job === undefined ? [] : { ...job, expectedMs }));
}

const untilOthersServe = { holdMs: 1000, until: "others-serve" } as const;

/** Each kind of peer stops reading once: a learner in a SNAP, a follower, and the leader. */
const silentPeers = [
  { ...untilOthersServe, startMs: 3000, family: "stalled-snap", plan: { first: 0 } },
  { ...untilOthersServe, startMs: 8000, family: "pause", plan: { target: "one", first: 0 } },
  { ...untilOthersServe, startMs: 13_000, family: "pause", plan: { target: "leader" } },
];

/** The jobs that keep a thread in this call until the other servers serve. They run one after the other. */
export function holdingJobs(
  scenario: Scenario,
  call: BlockingCall,
  planned: RunOptions,
  name: string,
): readonly Job[] {
  const { patches, ownPatch, coverage } = planned;
  const jobOf = (variant: Scenario, schedule: WrittenSchedule, time: string, id: string): readonly Job[] => {
    const job = jobWith(variant, planned, { schedule, time, patches, ownPatch, coverage }, "hold", id);
    return job === undefined ? [] : [job];
  };
  // A send blocks because of its receiver. A fault on the sender would excuse the outage, if that is the leader.
  if (call.kind === "send") {
    const withFullBuffers = { ...scenario, dimensions: `${scenario.dimensions},small-buffers,bulk-data` };
    return jobOf(withFullBuffers, silentPeers, "20s", jobId("hold", scenario.name, "sends"));
  }
  const plan = delayAt(call);
  if (plan === undefined) return [];
  const hold = { ...untilOthersServe, startMs: 0, family: "failpoints", plan };
  // A follower and the leader restart in separate jobs, because the second restart could end the stall.
  // A former leader that gets a forced SNAP keeps its uncommitted writes, in stock releases too.
  const restarts = { A: scenario, L: { ...scenario, set: { ...scenario.set, forceSnapshotSync: false } } };
  return Object.entries(restarts).flatMap(([server, variant], at) => {
    const schedule = [hold, "wait 3s", `kill ${server}`, "wait 1s", `start ${server}`];
    return jobOf(variant, schedule, "25s", jobId("hold", scenario.name, name, String(at + 1)));
  });
}

const stackFramesMax = 8;

/** The plan of a failpoint in the call's innermost frame, except lambdas and constructors, which Byteman misses. */
function delayAt({ frames }: BlockingCall): FaultPlan | undefined {
  const start = frames.findIndex(
    ({ method, callee }) => /\.\w+$/.test(method) && /^(\w+|<init>)$/.test(callee),
  );
  if (start === -1) return undefined;
  const { method, callee } = frames[start]!;
  const callers = new Set(frames.slice(start + 1, start + stackFramesMax).map(formatFrame));
  return { action: "delay", at: `${method} before ${callee}`, stack: [method, ...callers] };
}
