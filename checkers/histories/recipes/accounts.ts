import { type Event, isFinalRead, fieldsOf, type Operation, pairOperations } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { isErrorOfTree } from "../../../model/sequential/znodes/index.ts";

export interface AccountOptions {
  /** The prefix of the accounts' paths. */
  readonly prefix: string;
  readonly initial: number;
}

/**
 * Checks accounts whose sum never changes, in O(n). The operations are:
 * - `transfer {from, to, amount}`, which moves money;
 * - `audit {accounts}` -> {balances}, which must show all the money;
 * - `forge`, a multi with a failing check, which must be refused;
 * - the final reads, which must match the acknowledged transfers, give or take the unanswered ones.
 */
export function checkAccounts(events: readonly Event[], { prefix, initial }: AccountOptions): Verdict[] {
  const audits = beginCheck("audits");
  const failedMultis = beginCheck("failed-multis");
  const operations = pairOperations(events);
  const bounds = new Map<string, Bounds>();
  const boundsFor = (path: string): Bounds => {
    const account = bounds.get(path) ?? { least: initial, most: initial, acknowledged: initial };
    bounds.set(path, account);
    return account;
  };

  for (const operation of operations) {
    const { f, invocation, completion } = operation;
    if (f === "audit" && completion?.type === "ok") checkAudit(completion, invocation, initial, audits);
    if (f === "forge") checkForgery(operation, failedMultis);
    if (f === "transfer" && completion?.type !== "fail") applyTransfer(operation, boundsFor);
  }

  const firstTransferAt = operations.find(({ f }) => f === "transfer")?.invocation.index ?? Infinity;
  const laterAudits = operations.filter(
    ({ f, completion }) => f === "audit" && completion?.type === "ok" && completion.index > firstTransferAt,
  );
  audits.covered(laterAudits.length);
  return [
    audits.verdict("balances that are read at one time have the correct sum", "audits"),
    failedMultis.verdict("a multi whose check fails is refused", "multis"),
    checkFinalBalances(operations, { prefix, initial }, bounds),
  ];
}

function checkFinalBalances(
  operations: readonly Operation[],
  { prefix, initial }: AccountOptions,
  bounds: ReadonlyMap<string, Bounds>,
): Verdict {
  const final = beginCheck("final-balances");
  const balancesByState = new Map<string, Map<string, number>>();
  for (const { f, invocation, completion } of operations) {
    const path = String(fieldsOf(invocation.value)["path"]);
    if (f !== "sync+getData" || completion?.type !== "ok" || !isFinalRead(invocation)) continue;
    if (!path.startsWith(prefix)) continue;
    final.checked();
    const { least = initial, most = initial, acknowledged = initial } = bounds.get(path) ?? {};
    const balance = Number(fieldsOf(completion.value)["data"]);
    if (balance >= least && balance <= most) {
      if (balance !== acknowledged) final.tolerate("balances with unanswered transfers");
      if (completion.zxid === undefined || !bounds.has(path)) continue;
      // An unanswered transfer is atomic too, so the balances of one server at one zxid have the right sum.
      const state = balancesByState.getOrInsertComputed(
        `${completion.server} ${completion.zxid}`,
        () => new Map(),
      );
      state.set(path, balance);
      if (state.size === bounds.size) checkSum([...state.values()], completion, invocation, initial, final);
      continue;
    }
    final.broken({
      kind: "wrong-final-balance",
      details: { path, balance, least, most },
      at: completion,
      with: [invocation],
      blame: unknownBlame,
      path,
    });
  }
  if (bounds.size === 0) final.covered(0);
  return final.verdict("every acknowledged transfer is in the final balances once", "final balances");
}

/** The possible balances of an account. */
interface Bounds {
  least: number;
  most: number;
  /** After the acknowledged transfers alone. */
  acknowledged: number;
}

function checkSum(
  balances: readonly number[],
  completion: Event,
  invocation: Event,
  initial: number,
  guarantee: GuaranteeCheck,
): void {
  const sum = balances.reduce((all, balance) => all + balance, 0);
  const due = balances.length * initial;
  if (sum === due) return;
  const details = { balances, sum, due };
  guarantee.broken({ kind: "wrong-sum", details, at: completion, with: [invocation], blame: unknownBlame });
}

function checkAudit(completion: Event, invocation: Event, initial: number, audits: GuaranteeCheck): void {
  audits.checked();
  const balances = fieldsOf(completion.value)["balances"] as readonly number[];
  checkSum(balances, completion, invocation, initial, audits);
  if (balances.some((balance) => balance < 0))
    audits.broken({
      kind: "negative-balance",
      details: { balances },
      at: completion,
      with: [invocation],
      blame: unknownBlame,
    });
}

function checkForgery({ invocation, completion }: Operation, failedMultis: GuaranteeCheck): void {
  // Without a response, we cannot tell whether the multi was refused.
  if (completion === undefined || completion.type === "info") return;
  // A failure to connect, or a refusal of the session, comes before the multi's check.
  if (completion.error !== undefined && !isErrorOfTree(completion.error)) return;
  failedMultis.checked();
  if (completion.type !== "ok") return;
  failedMultis.broken({
    kind: "accepted-failing-multi",
    details: {},
    at: completion,
    with: [invocation],
    blame: unknownBlame,
  });
}

/**
 * An acknowledged transfer moves both bounds of an account. An unanswered one may not have happened, so it
 * moves only one: after an unanswered transfer of 10 from an account with 100, that has 90 to 100.
 */
function applyTransfer({ invocation, completion }: Operation, boundsFor: (path: string) => Bounds): void {
  const amount = Number(fieldsOf(invocation.value)["amount"]);
  const from = boundsFor(String(fieldsOf(invocation.value)["from"]));
  const to = boundsFor(String(fieldsOf(invocation.value)["to"]));
  from.least -= amount;
  to.most += amount;
  if (completion?.type !== "ok") return;
  from.most -= amount;
  to.least += amount;
  from.acknowledged -= amount;
  to.acknowledged += amount;
}
