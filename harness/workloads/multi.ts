import { checkAccounts } from "../../checkers/index.ts";
import type { SubRequest } from "../../model/index.ts";
import { ClientOperations } from "../clients/client-operations.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import type { Performed, Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import { count, weight } from "./options.ts";
import { type Workload, root, type Check, anyVersion } from "./workload.ts";

/*
 * Tests that a multi is atomic, with bank accounts whose total must never change. Each account is a znode.
 *
 * - A *transfer* is one multi. It writes two accounts on the versions that were read, and checks a third.
 * - An *audit* reads the accounts one by one, and then checks with a multi that none has changed since.
 * - A *forgery* adds money to an account, in a multi whose check must fail.
 *
 * The variant `two-writes` seeds a bug: it sends the writes of a transfer separately.
 */

const accountPrefix = `${root}/account-`;

const balanceAtFirst = 100;

export interface MultiOptions {
  /** The number of accounts. */
  readonly keys: number;
  /** The weights of transfers, of audits, and of requests that must be refused. */
  readonly transfer: number;
  readonly audit: number;
  readonly forge: number;
}

interface Account {
  readonly path: string;
  readonly balance: number;
  readonly version: number;
}

const amountMax = 10;

/** A version that no znode reaches in a run. */
const neverVersion = 1 << 30;

const pathOf = (key: number): string => `${accountPrefix}${key}`;

const accounts: Check = {
  name: "accounts",
  run: (history) => checkAccounts(history, { prefix: accountPrefix, initial: balanceAtFirst }),
};

/** Transfers, audits and forgeries on a few accounts. */
export const multi: Workload<MultiOptions> = {
  name: "multi",
  summary:
    "transfers between accounts, each one multi with a check; audits of one snapshot, and multis that must fail",
  options: {
    keys: count(4, 3, 100),
    transfer: weight(60),
    audit: weight(30),
    forge: weight(10),
  },
  variants: ["two-writes"],

  async setup(session, { keys }) {
    await createIfAbsent(session, root, "");
    for (let key = 0; key < keys; key++) await createIfAbsent(session, pathOf(key), `${balanceAtFirst}`);
  },

  async work(worker, options) {
    const { keys, ...weights } = options;
    const teller = new Teller(worker, keys, worker.variant === "two-writes");
    while (await worker.pace()) {
      switch (worker.random.weighted(weights)) {
        case "transfer":
          await teller.transfer();
          break;
        case "audit":
          await teller.audit();
          break;
        case "forge":
          await teller.forge();
          break;
      }
    }
    await teller.session.close();
  },

  async read(session, _server, { keys }) {
    for (let key = 0; key < keys; key++)
      await session.perform({ op: "getData", path: pathOf(key) }, { synced: true, final: true });
  },

  functions: ["transfer", "audit", "forge"],
  checks: [accounts],
};

/** One client that transfers, audits and forges. */
class Teller {
  readonly session: Session;
  readonly #worker: Worker;
  readonly #keys: number;
  readonly #writesApart: boolean;
  readonly #operations: ClientOperations;

  constructor(worker: Worker, keys: number, writesApart: boolean) {
    this.#worker = worker;
    this.#keys = keys;
    this.#writesApart = writesApart;
    this.session = worker.session();
    this.#operations = new ClientOperations(worker);
  }

  async transfer(): Promise<void> {
    const { random } = this.#worker;
    const first = random.below(this.#keys);
    const keys = [0, 1, 2].map((i) => (first + i) % this.#keys);
    const [from, to, other] = await this.#load(keys);
    const amount = random.between(1, amountMax);
    if (from === undefined || to === undefined || other === undefined || from.balance < amount) return;
    this.#operations.invoke("transfer", { from: from.path, to: to.path, amount });
    const writes = [
      setBalanceRequest(from, from.balance - amount),
      setBalanceRequest(to, to.balance + amount),
    ];
    if (!this.#writesApart) {
      const check = { op: "check", path: other.path, version: other.version } as const;
      return this.#end(await this.session.perform({ op: "multi", operations: [...writes, check] }));
    }

    // The seeded bug: others can see the first write without the second.
    for (const write of writes) {
      const performed = await this.session.perform(write);
      if (performed.type !== "ok") return this.#end(performed);
    }
    this.#operations.ok(this.session.id);
  }

  /** Reads all balances. They count only if nobody wrote in between. */
  async audit(): Promise<void> {
    this.#operations.invoke("audit", { accounts: this.#keys });
    const accounts = await this.#load(Array.from({ length: this.#keys }, (_, key) => key));
    if (accounts.length < this.#keys) return this.#operations.fail("not read");
    const checks = accounts.map(({ path, version }) => ({ op: "check", path, version }) as const);
    const performed = await this.session.perform({ op: "multi", operations: checks });
    // An audit changes nothing, so even an unknown outcome can be recorded as a failure.
    if (performed.type === "ok")
      this.#operations.ok(this.session.id, { balances: accounts.map(({ balance }) => balance) });
    else this.#operations.fail("somebody wrote in between, or it is not known");
  }

  /** Tries to create money, which the check in the multi has to prevent. */
  async forge(): Promise<void> {
    const [account, other] = await this.#load([0, 1]);
    if (account === undefined || other === undefined) return;
    this.#operations.invoke("forge", { account: account.path });
    const forged = { ...setBalanceRequest(account, account.balance + balanceAtFirst), version: anyVersion };
    const check = { op: "check", path: other.path, version: neverVersion } as const;
    // The write comes first and would succeed, so the server must roll it back when the check fails.
    this.#end(await this.session.perform({ op: "multi", operations: [forged, check] }));
  }

  /** Reads the accounts in order. It stops at the first failure, so the result may be shorter than `keys`. */
  async #load(keys: readonly number[]): Promise<readonly Account[]> {
    const accounts: Account[] = [];
    for (const key of keys) {
      const path = pathOf(key);
      const read = await this.session.perform({ op: "getData", path });
      if (read.type !== "ok") break;
      const { data, stat } = read.response.result;
      accounts.push({ path, balance: Number(data), version: stat?.version ?? anyVersion });
    }
    return accounts;
  }

  #end(performed: Performed): void {
    if (performed.type === "ok") this.#operations.ok(this.session.id);
    else if (performed.type === "fail") this.#operations.fail(performed.error);
    else if (performed.type === "none") this.#operations.fail("could not connect");
    else this.#operations.info(performed.reason);
  }
}

function setBalanceRequest(
  { path, version }: Account,
  balance: number,
): SubRequest & { readonly op: "setData" } {
  return { op: "setData", path, data: `${balance}`, version };
}
