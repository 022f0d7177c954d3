import {
  type CoverCases,
  type Trial,
  each,
  scripted,
} from "../../../checkers/evidence/testing/cover/index.ts";
import { checkEvidence, historyInMemory } from "../../../checkers/evidence/index.ts";
import { checkFinalMembers, readHistory } from "../../../checkers/index.ts";
import { buildModel, explore } from "../../../checkers/models/index.ts";
import { TrafficAccount } from "../../../clusters/capture/index.ts";
import { type Event, OperationError, pairOperations } from "../../../model/index.ts";
import { setups } from "../../../model/peers/index.ts";
import { models } from "../../../model/registry.ts";
import { checkDecoded, checkHandshakes } from "../../commands/check/capture-account.ts";
import { lookUpByName } from "../../io/terminal/named.ts";
import { noProgress } from "../../io/terminal/progress.ts";
import { checkRunCoverage } from "../../run/analysis/run-coverage.ts";
import { blameFailedStart } from "../../run/failed-start.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { PreparedRun } from "../../run/prepare.ts";
import type { RunOptions } from "../../run/spec.ts";
import { modelHistory } from "../../run/traces/perform.ts";
import { builtInTrace, compareServers, scheduleOfTrace } from "../../run/traces/server-path.ts";
import { counterexampleOf } from "../../run/traces/testing/index.ts";
import { loadTrace, traceWorkload } from "../../run/traces/trace-workload.ts";
import { runCheck } from "../../workloads/checks.ts";
import { type TrialRun, trial, trouble } from "../trial.ts";

const finishedRuns = new Map<string, Promise<TrialRun>>();

/** A run on the embedded ensemble. Several checks share it. */
function run(workload: string, options: RunOptions): Promise<TrialRun> {
  const key = JSON.stringify([workload, options]);
  if (!finishedRuns.has(key)) finishedRuns.set(key, trial(workload, { time: "3s", rate: 100, ...options }));
  return finishedRuns.get(key)!;
}

function runs(workload: string, covered: RunOptions, lacking: RunOptions): Trial {
  return async (isCovered) => (await run(workload, isCovered ? covered : lacking)).verdicts;
}

function secondClient(workload: string): Trial {
  return runs(workload, { clients: 2 }, { clients: 1 });
}

function withoutOperations(events: readonly Event[], name: string): readonly Event[] {
  const omitted = pairOperations(events).filter(({ f }) => f === name);
  const gone = new Set(omitted.flatMap(({ invocation, completion }) => [invocation, completion]));
  return events.filter((event) => !gone.has(event));
}

/** Real servers have taken this path. The other history ends before they are compared with the model. */
const serverPath: Trial = async (isCovered) => {
  const file = `${import.meta.dirname}/../../run/traces/testing/truncation-stock.jsonl.gz`;
  const { events } = await readHistory(file);
  const trace = builtInTrace("truncation", "3.10.0");
  const before = events.filter(({ process }) => process !== "logs");
  return compareServers(trace, scheduleOfTrace(trace), isCovered ? events : before);
};

const variant: RunOptions = { variant: "no-protection", time: "20s", rate: 200, clients: 6 };

/** The checks that need a whole run, a model, a trace, or the account of a capture. */
export const runCases: CoverCases = {
  ...each(
    ["OneLeader", "Fencing", "SomebodyWillLead", "EveryCandidateLeads"],
    secondClient("leader-election"),
  ),
  ...each(["Exclusion", "guard-writers", "SomebodyWillHold", "WhoWaitsHolds"], secondClient("lock")),
  "guard-readers": secondClient("read-write-lock"),
  progress: secondClient("queue"),
  NoHerd: runs("leader-election", { clients: 3 }, { clients: 2 }),
  VariantDeparts: runs("leader-election", { ...variant, faults: trouble }, variant),
  ...each(["recovery", "disks"], runs("register", { faults: "kill" }, {})),
  "final-members": async (isCovered) => {
    const { events } = await run("membership", {});
    return checkFinalMembers(isCovered ? events : withoutOperations(events, "catch-up"));
  },

  "run-coverage": (isCovered) =>
    checkRunCoverage({
      events: scripted("c1 connects s1; +c1 create /a x", isCovered).events,
      clients: 1000,
      schedule: { faults: [], steps: [] },
      requestedFaults: [],
      durationMs: 1000,
      interrupted: false,
    }),
  "answers-peers": async (hasEachKind) => {
    const episodes = {
      episode: { setup: setups[0]!, moves: [] },
      episodes: 10,
      synchronizations: 50,
      playedMs: 1000,
      situations: { met: 20, of: 100, unmet: [], hasEachKind },
      failures: [],
      differences: [],
    };
    return (await checkEvidence({ history: historyInMemory([]), episodes })).verdicts;
  },
  startup: {
    verdict: "violated",
    trial: async (stockStarts) => {
      const prepared = {
        spec: parseRunSpec("register", { cluster: "docker", image: "mine" }),
        cluster: {},
      } as PreparedRun;
      const failure = new OperationError("no-quorum", "no server joined a quorum", "");
      const verdict = await blameFailedStart(prepared, failure, noProgress, new AbortController().signal, {
        versionOf: async () => "3.9.5",
        starts: async (_, { image }) => image === undefined && stockStarts,
      });
      return verdict ?? [];
    },
  },

  NobodyGivesUp: async (isCovered) => {
    const model = buildModel(lookUpByName("model", "lock", models), {});
    // Without commands, no client asks for the lock.
    const actions = model.actions.map((action) =>
      isCovered || action.name !== "Command" ? action : { ...action, parameters: () => [] },
    );
    return (await explore({ ...model, actions }, {})).verdicts;
  },
  ...each(["same-history", "same-logs"], serverPath),
  "same-verdict": async (isCovered) => {
    const { trace, script } = await counterexampleOf("lock", "fixed-path");
    const { checks: [comparison] = [] } = await traceWorkload(await loadTrace(trace, "the trace"));
    const history = await modelHistory(script);
    return runCheck(comparison!, isCovered ? history : history.slice(0, -1));
  },

  decoded: (isCovered) => {
    const account = new TrafficAccount();
    const tally = account.total;
    tally.count("decoded", 100);
    account.addConnection(["10.0.0.1:40000", `10.0.0.2:${isCovered ? 2181 : 80}`], tally);
    return checkDecoded(account, []);
  },
  handshakes: (isCovered) => {
    const account = new TrafficAccount();
    if (isCovered) account.addRefusal({ session: "0x1", server: "s1", lastZxidSeen: 7 });
    account.addReply("s1", 7);
    return checkHandshakes(account);
  },
};
