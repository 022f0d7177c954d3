import { inWords } from "../plural.ts";
import {
  clients,
  disabled,
  each,
  opaque,
  setOf,
  table,
  vacuous,
  vocabulary,
  nameOf,
  type Client,
  type FiniteSet,
  type Model,
  type ModelDefinition,
  type PerClient,
} from "../specification/index.ts";

/**
 * A lock with a lease and a fencing token. The storage refuses any token lower than one it has seen, so a
 * client that held the lock too long does no harm. Kleppmann, "How to do distributed locking", 2016; the
 * specification is DistributedLockWithFencing of Stool233/tla-plus-learn, state for state.
 */
type ClientState =
  | "init"
  | "successAcquireLock"
  | "failAcquireLock"
  | "PrepareWritingData"
  | "WritingData"
  | "RejectWriting"
  | "ReleasingLock"
  | "ReleasedLock";

/**
 * A client takes the lock, prepares, writes, and releases the lock, once. Its lease can expire between any
 * two of these steps.
 */
interface FencingLock {
  clientState: PerClient<ClientState>;
  lockLeaseState: "unlock" | "locked";
  /** What the client believes. */
  clientHeldLockState: PerClient<"notHeldLock" | "heldLock">;
  /** Who really holds the lock. */
  lockClientRef: Client | null;
  storageState: "notwrite" | "writing";
  /** The last token that the lock has handed out. Tokens count from 1. */
  lockLastToken: number;
  /** The token of the last write that the storage has accepted. */
  storageLastToken: number;
  clientFencingToken: PerClient<number>;
  /** No guard or property reads this. It is kept so that the states are those of the specification. */
  usedTokens: FiniteSet<number>;
}

const { action, invariant, stepProperty, witness } = vocabulary<FencingLock>();

function build(count: number, variant: string | undefined): Model<FencingLock> {
  const Client = clients(count, { symmetric: true });

  const ClientLocking = action("ClientLocking", each(Client), (now, next, c) => {
    if (now.clientState[c] !== "init") return disabled;
    if (now.lockLeaseState === "locked") {
      next.clientState[c] = "failAcquireLock";
      return;
    }
    next.lockLeaseState = "locked";
    next.clientState[c] = "successAcquireLock";
    next.clientHeldLockState[c] = "heldLock";
    next.lockLastToken = now.lockLastToken + 1;
    next.clientFencingToken[c] = now.lockLastToken + 1;
    next.lockClientRef = c;
  });

  const ClientPrepareWritingData = action("ClientPrepareWritingData", each(Client), (now, next, c) => {
    if (now.clientState[c] !== "successAcquireLock") return disabled;
    next.clientState[c] = "PrepareWritingData";
  });

  /** The storage accepts a write only if its token is higher than the last one. */
  const ClientWritingData = action("ClientWritingData", each(Client), (now, next, c) => {
    if (now.clientState[c] !== "PrepareWritingData") return disabled;
    if (now.storageState !== "notwrite" && variant !== "concurrent-storage") return disabled;
    const token = now.clientFencingToken[c];
    if (token <= now.storageLastToken && variant !== "no-fencing") {
      next.clientState[c] = "RejectWriting";
      return;
    }
    next.storageLastToken = token;
    next.clientState[c] = "WritingData";
    next.storageState = "writing";
    next.usedTokens = now.usedTokens.with(token);
  });

  const ClientWroteData = action("ClientWroteData", each(Client), (now, next, c) => {
    if (now.clientState[c] !== "WritingData") return disabled;
    next.clientState[c] = "ReleasingLock";
    next.storageState = "notwrite";
  });

  /** Releases the lock, even if another client holds it by now. */
  const ClientReleaseLock = action("ClientReleaseLock", each(Client), (now, next, c) => {
    if (now.clientState[c] !== "ReleasingLock") return disabled;
    next.clientState[c] = "ReleasedLock";
    next.clientHeldLockState[c] = "notHeldLock";
    next.lockLeaseState = "unlock";
    next.lockClientRef = null;
  });

  /**
   * The lease ends, and its holder is not told: `clientHeldLockState` stays as it is. `[[]]` is one empty
   * parameter list, so the action is tried once in each state.
   */
  const LockExpire = action(
    "LockExpire",
    [[]],
    (now, next) => {
      if (now.lockLeaseState !== "locked") return disabled;
      next.lockLeaseState = "unlock";
      next.lockClientRef = null;
    },
    { fault: true },
  );

  return {
    name: "fencing-lock",
    parameters: { clients: count },
    ...(variant === undefined ? {} : { variant }),
    identities: [Client],
    initial: [
      {
        clientState: table(Client, () => "init"),
        lockLeaseState: "unlock",
        clientHeldLockState: table(Client, () => "notHeldLock"),
        lockClientRef: null,
        storageState: "notwrite",
        lockLastToken: 0,
        storageLastToken: 0,
        clientFencingToken: table(Client, () => 0),
        usedTokens: setOf(),
      },
    ],
    actions: [
      LockExpire,
      ClientLocking,
      ClientPrepareWritingData,
      ClientWritingData,
      ClientWroteData,
      ClientReleaseLock,
    ],
    presentation: {
      finding({ property, before, now }) {
        if (property === "TokensInOrder")
          return {
            sentence: `The storage accepts token ${now.storageLastToken} after token ${before.storageLastToken}`,
          };
        const marked = Client.members.filter((c) => now.clientState[c] === "WritingData").map(nameOf);
        return { sentence: `${inWords(marked)} write to the storage at the same time`, marked };
      },
    },
    invariants: [
      /** `Consistent2` */
      invariant(
        { name: "OneWriter", meaning: "At most one client writes to the storage at a time." },
        (now) => {
          const writing = Client.members.filter((c) => now.clientState[c] === "WritingData").length;
          return writing === 0 ? vacuous : writing === 1;
        },
      ),
    ],
    stepProperties: [
      /** Not in the specification: writes are accepted in the order of their tokens. */
      stepProperty(
        { name: "TokensInOrder", meaning: "The storage accepts writes in the order of their tokens." },
        (before, after) =>
          before.storageLastToken === after.storageLastToken
            ? vacuous
            : before.storageLastToken < after.storageLastToken,
      ),
    ],
    witnesses: [
      witness(
        { name: "TwoBelieveToHold", meaning: "Two clients believe that they hold the lock." },
        (now) => Client.members.filter((c) => now.clientHeldLockState[c] === "heldLock").length >= 2,
      ),
      witness({ name: "WriteRejected", meaning: "The storage refuses a write with an old token." }, (now) =>
        Client.members.some((c) => now.clientState[c] === "RejectWriting"),
      ),
    ],
  };
}

export const fencingLock: ModelDefinition = {
  kind: "model",
  name: "fencing-lock",
  summary: "a leased lock whose token the storage checks",
  source: "Stool233/tla-plus-learn, DistributedLockWithFencing; Kleppmann 2016",
  parameters: {
    clients: { kind: "integer", summary: "clients", default: 3, minimum: 1, maximum: 6 },
  },
  variants: {
    "no-fencing": {
      summary: "the storage does not check the lock's token, so it accepts a late write from a former holder",
      holds: false,
      property: "TokensInOrder",
      source: "Kleppmann 2016",
    },
    "concurrent-storage": {
      summary: "the storage begins a write before it has finished the one before",
      holds: false,
      property: "OneWriter",
    },
  },
  exploration: { symmetry: true },
  build: (parameters, variant) => opaque(build(parameters["clients"] as number, variant)),
};
