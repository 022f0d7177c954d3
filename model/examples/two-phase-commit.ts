import { inWords } from "../plural.ts";
import {
  each,
  forAll,
  opaque,
  servers,
  setOf,
  disabled,
  table,
  vacuous,
  vocabulary,
  nameOf,
  type FiniteSet,
  type Invariant,
  type Model,
  type ModelDefinition,
  type PerServer,
  type Server,
  type BreachDescription,
} from "../specification/index.ts";

/**
 * Two-phase commit: a transaction manager (TM) asks resource managers (RMs), and all commit or all abort.
 * Gray, "Notes on Data Base Operating Systems", 1978; the specification is TwoPhase of tlaplus/Examples
 * (transaction_commit), state for state. Messages stay forever, so a lost message is one that is never
 * received.
 */
type Message = { readonly type: "Prepared"; readonly rm: Server } | { readonly type: "Commit" | "Abort" };

interface TwoPhase {
  rmState: PerServer<"working" | "prepared" | "committed" | "aborted">;
  /** Differs: `crashed` only with the variant manager-crashes. */
  tmState: "init" | "committed" | "aborted" | "crashed";
  /** The RMs whose message Prepared the TM has received. */
  tmPrepared: FiniteSet<Server>;
  msgs: FiniteSet<Message>;
}

const { action, invariant, witness } = vocabulary<TwoPhase>();

function build(managers: number, variant: string | undefined): Model<TwoPhase> {
  const RM = servers(managers, { symmetric: true, prefix: "rm" });
  const all = RM.members;

  const TMRcvPrepared = action(
    "TMRcvPrepared",
    each(RM),
    (now, next, rm) => {
      if (now.tmState !== "init" || !now.msgs.has({ type: "Prepared", rm })) return disabled;
      next.tmPrepared = now.tmPrepared.with(rm);
    },
    // The TM takes this step. By default, a diagram would draw it in the lane of the parameter `rm`.
    { actor: () => undefined },
  );

  /** The TM commits once every RM is prepared. `[[]]` means that the action has no parameters. */
  const TMCommit = action("TMCommit", [[]], (now, next) => {
    if (now.tmState !== "init") return disabled;
    if (now.tmPrepared.size < all.length && variant !== "unprepared-commit") return disabled;
    next.tmState = "committed";
    next.msgs = now.msgs.with({ type: "Commit" });
  });

  const TMAbort = action("TMAbort", [[]], (now, next) => {
    if (now.tmState !== "init") return disabled;
    next.tmState = "aborted";
    next.msgs = now.msgs.with({ type: "Abort" });
  });

  const RMPrepare = action("RMPrepare", each(RM), (now, next, rm) => {
    if (now.rmState[rm] !== "working") return disabled;
    next.rmState[rm] = "prepared";
    next.msgs = now.msgs.with({ type: "Prepared", rm });
  });

  /**
   * An RM may abort by itself only until it has prepared. It needs to send no message: the TM never gets its
   * Prepared, and so cannot commit.
   */
  const RMChooseToAbort = action("RMChooseToAbort", each(RM), (now, next, rm) => {
    if (now.rmState[rm] !== "working") return disabled;
    next.rmState[rm] = "aborted";
  });

  const RMRcvCommitMsg = action("RMRcvCommitMsg", each(RM), (now, next, rm) => {
    if (!now.msgs.has({ type: "Commit" })) return disabled;
    next.rmState[rm] = "committed";
  });

  const RMRcvAbortMsg = action("RMRcvAbortMsg", each(RM), (now, next, rm) => {
    if (!now.msgs.has({ type: "Abort" })) return disabled;
    next.rmState[rm] = "aborted";
  });

  /** Not in the specification: the manager is gone for good, and prepared resource managers wait for it. */
  const TMCrash = action(
    "TMCrash",
    [[]],
    (now, next) => {
      if (now.tmState !== "init") return disabled;
      next.tmState = "crashed";
    },
    { fault: true },
  );

  return {
    name: "two-phase-commit",
    parameters: { managers },
    ...(variant === undefined ? {} : { variant }),
    identities: [RM],
    initial: [{ rmState: table(RM, () => "working"), tmState: "init", tmPrepared: setOf(), msgs: setOf() }],
    actions: [
      TMCommit,
      TMAbort,
      TMRcvPrepared,
      RMPrepare,
      RMChooseToAbort,
      RMRcvCommitMsg,
      RMRcvAbortMsg,
      ...(variant === "manager-crashes" ? [TMCrash] : []),
    ],
    presentation: {
      finding: ({ now }) => commitFinding(all, now.rmState, { committed: "committed", aborted: "aborted" }),
    },
    invariants: [consistent(all)],
    witnesses: [
      witness({ name: "AllCommit", meaning: "All resource managers commit." }, (now) =>
        all.every((rm) => now.rmState[rm] === "committed"),
      ),
      witness({ name: "AllAbort", meaning: "All resource managers abort." }, (now) =>
        all.every((rm) => now.rmState[rm] === "aborted"),
      ),
    ],
    recoverable: [
      {
        name: "EveryManagerDecides",
        meaning: "It always remains possible that every resource manager commits or aborts.",
        to: (now) => all.every((rm) => decided(now.rmState[rm])),
      },
    ],
  };
}

/** `TCConsistent`: no resource manager aborts while another commits. */
function consistent(all: readonly Server[]): Invariant<TwoPhase> {
  return invariant(
    { name: "TCConsistent", meaning: "No resource manager aborts while another one commits." },
    (now) =>
      forAll(all, (rm) => {
        if (now.rmState[rm] !== "committed") return vacuous;
        return all.every((other) => now.rmState[other] !== "aborted");
      }),
  );
}

/**
 * The resource managers that disagree; or, if none do, those that are blocked. Three-phase commit uses this
 * too, so the caller says what its specification calls the two final states.
 */
export function commitFinding(
  all: readonly Server[],
  states: { readonly [rm in Server]: string },
  { committed, aborted }: { readonly committed: string; readonly aborted: string },
): BreachDescription {
  const managersWhere = (matches: (state: string) => boolean): readonly string[] =>
    all.filter((rm) => matches(states[rm])).map(nameOf);
  const [commits] = managersWhere((state) => state === committed);
  const [aborts] = managersWhere((state) => state === aborted);
  if (commits !== undefined && aborts !== undefined)
    return { sentence: `${commits} commits, but ${aborts} aborts`, marked: [commits, aborts] };
  const marked = managersWhere((state) => state !== committed && state !== aborted);
  return { sentence: `${inWords(marked)} can neither commit nor abort`, marked };
}

/** Whether a resource manager has committed or aborted. */
function decided(state: string): boolean {
  return state === "committed" || state === "aborted";
}

/** Safe, but a crash of the manager blocks prepared resource managers: variant manager-crashes. */
export const twoPhaseCommit: ModelDefinition = {
  kind: "model",
  name: "two-phase-commit",
  summary: "a manager decides for all, and blocks them when it crashes",
  source: "tlaplus/Examples, transaction_commit/TwoPhase; Gray 1978",
  parameters: {
    managers: { kind: "integer", summary: "resource managers", default: 3, minimum: 1, maximum: 10 },
  },
  variants: {
    "manager-crashes": {
      summary:
        "the transaction manager may crash before it decides, and those who are prepared then wait forever",
      holds: false,
      property: "EveryManagerDecides",
      source: "Gray 1978",
    },
    "unprepared-commit": {
      summary: "the transaction manager commits without waiting for every resource manager",
      holds: false,
      property: "TCConsistent",
    },
  },
  exploration: { symmetry: true },
  build: (parameters, variant) => opaque(build(parameters["managers"] as number, variant)),
};
