import {
  disabled,
  each,
  forAll,
  opaque,
  servers,
  table,
  vacuous,
  vocabulary,
  type Model,
  type ModelDefinition,
  type Now,
  type PerServer,
  type Action,
  type IdentitySet,
  type Server,
} from "../specification/index.ts";
import { commitFinding } from "./two-phase-commit.ts";

/**
 * Three-phase commit: the third phase keeps processes from blocking, but a partition can split the decision.
 * Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; the specification is 3pc of
 * FedericoPonzi/tla-plus-specs, state for state. Its PlusCal labels are actions, and we name the branches of
 * a label after a dot. Managers read each other's states instead of messages. A manager that is cut off shows
 * the state "NetworkPartitions".
 *
 *     phase   the transaction manager (TM) asks   each resource manager (RM) answers
 *     1       CanCommit                           AcceptedCanCommit, or aborts
 *     2       PreCommit                           PreCommitted, or aborts
 *     3       DoCommit                            Committed
 *
 * The TM begins a phase when all have agreed to the one before. An RM that is PreCommitted does not wait for
 * a TM that is cut off, and commits. That avoids blocking, but another RM may still abort in phase 2.
 */
type TransactionManagerState =
  | "Initial"
  | "CanCommit"
  | "AbortedTransaction"
  | "PreCommit"
  | "DoCommit"
  | "Committed"
  | "NetworkPartitions";
type ResourceManagerState =
  | "Initial"
  | "AcceptedCanCommit"
  | "AbortedTransaction"
  | "PreCommitted"
  | "Committed"
  | "NetworkPartitions";

interface ThreePhase {
  rmStates: PerServer<ResourceManagerState>;
  tmState: TransactionManagerState;
  /** -1 until the transaction manager proposes. */
  proposedValue: number;
  /**
   * The PlusCal label at which the transaction manager (TM) and each resource manager (RM) is. "TM" and "RM"
   * are their main loops. There a manager chooses another label, whose action sets its state and returns to
   * the loop. At "TM_PAR" and "RR", a manager is cut off.
   */
  tmPc: "TM" | "TM_AB" | "TM_PRE" | "TM_DOC" | "TM_COM" | "TM_PAR" | "Done";
  rmPc: PerServer<"RM" | "RM_CAN" | "RM_PRE" | "RM_COM" | "RM_INI" | "RR" | "Done">;
  /** The state before the last partition, or "" if there was none. Nobody is cut off twice in one state. */
  tmBefore: TransactionManagerState | "";
  rmBefore: PerServer<ResourceManagerState | "">;
}

const { action, invariant, witness } = vocabulary<ThreePhase>();

const isDecided = (state: string): boolean => state === "Committed" || state === "AbortedTransaction";

function everyRm(
  RM: IdentitySet<Server>,
  now: Now<ThreePhase>,
  ...states: readonly ResourceManagerState[]
): boolean {
  return RM.members.every((rm) => states.includes(now.rmStates[rm]));
}

/** The TM's actions. Most have no parameters, which is written as one empty parameter list: `[[]]`. */
function transactionManager(RM: IdentitySet<Server>, partitions: boolean): Action<ThreePhase>[] {
  /** The TM is at the top of its main loop, which runs until it has decided. */
  const atTM = (now: Now<ThreePhase>): boolean => now.tmPc === "TM" && !isDecided(now.tmState);
  const setStateAt = (label: ThreePhase["tmPc"], state: TransactionManagerState): Action<ThreePhase> =>
    action(label, [[]], (now, next) => {
      if (now.tmPc !== label) return disabled;
      next.tmState = state;
      next.tmPc = "TM";
    });

  return [
    action("TM.Propose", [[]], (now, next) => {
      if (!atTM(now) || now.tmState !== "Initial") return disabled;
      next.proposedValue = 1;
      next.tmState = "CanCommit";
    }),
    action(
      "TM.SeeAbort",
      each(RM),
      (now, next, rm) => {
        if (!atTM(now) || now.rmStates[rm] !== "AbortedTransaction") return disabled;
        next.tmPc = "TM_AB";
      },
      // The TM takes this step. By default, a diagram would draw it in the lane of the parameter `rm`.
      { actor: () => undefined },
    ),
    action("TM.PreCommit", [[]], (now, next) => {
      if (!atTM(now) || now.tmState !== "CanCommit" || !everyRm(RM, now, "AcceptedCanCommit"))
        return disabled;
      next.tmPc = "TM_PRE";
    }),
    // An RM can be Committed before DoCommit: it has committed by itself while the TM was cut off.
    action("TM.DoCommit", [[]], (now, next) => {
      if (!atTM(now) || now.tmState !== "PreCommit" || !everyRm(RM, now, "PreCommitted", "Committed"))
        return disabled;
      next.tmPc = "TM_DOC";
    }),
    action("TM.Complete", [[]], (now, next) => {
      if (!atTM(now) || now.tmState !== "DoCommit" || !everyRm(RM, now, "Committed")) return disabled;
      next.tmPc = "TM_COM";
    }),
    action(
      "TM.Partition",
      [[]],
      (now, next) => {
        if (!partitions || !atTM(now) || now.tmBefore === now.tmState) return disabled;
        next.tmBefore = now.tmState;
        next.tmState = "NetworkPartitions";
        next.tmPc = "TM_PAR";
      },
      { fault: true },
    ),
    // The TM aborts when an RM is cut off, even if other RMs have already committed.
    action(
      "TM.Timeout",
      each(RM),
      (now, next, rm) => {
        if (!atTM(now) || now.rmStates[rm] !== "NetworkPartitions") return disabled;
        next.tmState = "AbortedTransaction";
      },
      { actor: () => undefined, fault: true },
    ),
    action("TM.Done", [[]], (now, next) => {
      if (now.tmPc !== "TM" || !isDecided(now.tmState)) return disabled;
      next.tmPc = "Done";
    }),
    setStateAt("TM_AB", "AbortedTransaction"),
    setStateAt("TM_PRE", "PreCommit"),
    setStateAt("TM_DOC", "DoCommit"),
    setStateAt("TM_COM", "Committed"),
    // The partition ends.
    action("TM_PAR", [[]], (now, next) => {
      if (now.tmPc !== "TM_PAR" || now.tmBefore === "") return disabled;
      next.tmState = now.tmBefore;
      next.tmPc = "TM";
    }),
  ];
}

function resourceManagers(RM: IdentitySet<Server>, partitions: boolean): Action<ThreePhase>[] {
  const atRM = (now: Now<ThreePhase>, rm: Server): boolean =>
    now.rmPc[rm] === "RM" && !isDecided(now.rmStates[rm]);
  const setStateAt = (label: string, state: ResourceManagerState, name = label): Action<ThreePhase> =>
    action(name, each(RM), (now, next, rm) => {
      if (now.rmPc[rm] !== label) return disabled;
      next.rmStates[rm] = state;
      next.rmPc[rm] = "RM";
    });
  /** Two actions with the same guard, so the checker explores both answers of an RM. */
  const agreeOrAbortAt = (label: "RM_CAN" | "RM_PRE", agreed: ResourceManagerState): Action<ThreePhase>[] =>
    [agreed, "AbortedTransaction" as const].map((state) => setStateAt(label, state, `${label}.${state}`));

  return [
    action("RM.CanCommit", each(RM), (now, next, rm) => {
      if (!atRM(now, rm) || now.rmStates[rm] !== "Initial" || now.tmState !== "CanCommit") return disabled;
      next.rmPc[rm] = "RM_CAN";
    }),
    action("RM.PreCommit", each(RM), (now, next, rm) => {
      if (!atRM(now, rm) || now.rmStates[rm] !== "AcceptedCanCommit" || now.tmState !== "PreCommit")
        return disabled;
      next.rmPc[rm] = "RM_PRE";
    }),
    /**
     * A resource manager that has received PreCommit commits, even without news from the transaction manager.
     */
    action("RM.Commit", each(RM), (now, next, rm) => {
      if (!atRM(now, rm) || now.rmStates[rm] !== "PreCommitted") return disabled;
      if (now.tmState !== "DoCommit" && now.tmState !== "NetworkPartitions") return disabled;
      next.rmPc[rm] = "RM_COM";
    }),
    action("RM.Abort", each(RM), (now, next, rm) => {
      if (!atRM(now, rm) || now.tmState !== "AbortedTransaction") return disabled;
      next.rmPc[rm] = "RM_INI";
    }),
    action(
      "RM.Partition",
      each(RM),
      (now, next, rm) => {
        if (!partitions || !atRM(now, rm) || now.rmBefore[rm] === now.rmStates[rm]) return disabled;
        next.rmBefore[rm] = now.rmStates[rm];
        next.rmStates[rm] = "NetworkPartitions";
        next.rmPc[rm] = "RR";
      },
      { fault: true },
    ),
    action("RM.Done", each(RM), (now, next, rm) => {
      if (now.rmPc[rm] !== "RM" || !isDecided(now.rmStates[rm])) return disabled;
      next.rmPc[rm] = "Done";
    }),
    ...agreeOrAbortAt("RM_CAN", "AcceptedCanCommit"),
    ...agreeOrAbortAt("RM_PRE", "PreCommitted"),
    setStateAt("RM_COM", "Committed"),
    setStateAt("RM_INI", "AbortedTransaction"),
    // The partition ends.
    action("RR", each(RM), (now, next, rm) => {
      const before = now.rmBefore[rm];
      if (now.rmPc[rm] !== "RR" || before === "") return disabled;
      next.rmStates[rm] = before;
      next.rmPc[rm] = "RM";
    }),
  ];
}

function build(managers: number, partitions: boolean): Model<ThreePhase> {
  const RM = servers(managers, { symmetric: true, prefix: "rm" });
  const all = RM.members;

  /** Keeps a finished run from counting as a deadlock. */
  const Terminating = action("Terminating", [[]], (now) => {
    if (now.tmPc !== "Done" || all.some((rm) => now.rmPc[rm] !== "Done")) return disabled;
  });

  return {
    name: "three-phase-commit",
    parameters: { managers, partitions },
    identities: [RM],
    initial: [
      {
        rmStates: table(RM, () => "Initial"),
        tmState: "Initial",
        proposedValue: -1,
        tmPc: "TM",
        rmPc: table(RM, () => "RM"),
        tmBefore: "",
        rmBefore: table(RM, () => ""),
      },
    ],
    actions: [...transactionManager(RM, partitions), ...resourceManagers(RM, partitions), Terminating],
    presentation: {
      finding: ({ now }) =>
        commitFinding(all, now.rmStates, { committed: "Committed", aborted: "AbortedTransaction" }),
    },
    invariants: [
      /** `Inv`: if some resource manager aborts, none commits. */
      invariant({ name: "Inv", meaning: "No resource manager aborts while another one commits." }, (now) =>
        forAll(all, (rm) => {
          if (now.rmStates[rm] !== "Committed") return vacuous;
          return all.every((other) => now.rmStates[other] !== "AbortedTransaction");
        }),
      ),
    ],
    witnesses: [
      witness({ name: "AllCommit", meaning: "All resource managers commit." }, (now) =>
        everyRm(RM, now, "Committed"),
      ),
      witness({ name: "AllAbort", meaning: "All resource managers abort." }, (now) =>
        everyRm(RM, now, "AbortedTransaction"),
      ),
    ],
    recoverable: [
      {
        name: "EveryManagerDecides",
        meaning: "It always remains possible that every resource manager commits or aborts.",
        to: (now) => all.every((rm) => isDecided(now.rmStates[rm])),
      },
    ],
  };
}

/** Nobody blocks, but a partition lets one commit and another abort: variant partitions. */
export const threePhaseCommit: ModelDefinition = {
  kind: "model",
  name: "three-phase-commit",
  summary: "a third phase against blocking, which a partition splits",
  source: "FedericoPonzi/tla-plus-specs, 3-phase-commit; Skeen, SIGMOD 1981",
  parameters: {
    managers: { kind: "integer", summary: "resource managers", default: 2, minimum: 1, maximum: 5 },
    partitions: { kind: "flag", summary: "managers may be cut off for a while", default: false },
  },
  variants: {
    partitions: {
      summary: "the network may cut a manager off for a while, so that one commits and another aborts",
      holds: false,
      property: "Inv",
      source: "FedericoPonzi/tla-plus-specs",
      parameters: { partitions: true },
    },
  },
  exploration: { symmetry: true },
  build(parameters, variant) {
    const { managers, partitions } = parameters as { managers: number; partitions: boolean };
    return opaque({ ...build(managers, partitions), ...(variant === undefined ? {} : { variant }) });
  },
};
