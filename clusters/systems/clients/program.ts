import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { Json } from "../../../model/index.ts";
import type { ClientOptions } from "./client.ts";
import { clientOf } from "./index.ts";
import { Possession, type PossessionOptions, succeeds } from "./possession.ts";

/*
 * Runs a system's client as a separate program that follows the contract in docs/programs.md, so it can be
 * frozen, cut off and killed like any other program. Its options are JSON in the environment.
 */

interface Request {
  readonly id: number;
  readonly op: string;
  readonly value?: Json;
}

/** ZABCHECK_SYSTEM, as harness/workloads/programs/client.ts writes it. */
interface SystemDescription {
  readonly name: string;
  readonly addresses: ClientOptions["addresses"];
  readonly settings: ClientOptions["settings"];
}

/** What a successful operation adds to its response. */
interface OperationResult {
  readonly value?: Json;
  readonly token?: number;
}

const retryMs = 100;

const {
  ZABCHECK_SERVERS = "",
  ZABCHECK_CLIENT = "",
  ZABCHECK_SESSION_MS = "",
  ZABCHECK_SYSTEM = "{}",
} = process.env;
const system = JSON.parse(ZABCHECK_SYSTEM) as SystemDescription;
const sessionMs = Number(ZABCHECK_SESSION_MS);
const client = await clientOf(system.name, {
  addresses: system.addresses,
  settings: system.settings,
  servers: ZABCHECK_SERVERS.split(","),
  // The number that ends a client's name spreads the clients over the servers.
  firstServer: Number(/\d+$/.exec(ZABCHECK_CLIENT)?.[0] ?? 0),
  name: ZABCHECK_CLIENT,
  sessionMs,
});

function writeLine(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** What this client holds or is trying to acquire. */
let possession: Possession | undefined;

async function acquireGrant(options: Omit<PossessionOptions, "sessionMs">): Promise<OperationResult> {
  possession = new Possession({ ...options, sessionMs });
  const token = await possession.get();
  return token === undefined ? {} : { token };
}

function reportLeadership(isLeader: boolean, token?: number): void {
  writeLine({ event: "leader", value: isLeader, token });
}

/** Only a loss needs an event: the response to `acquire` already says that the client has the lock. */
function reportLostLock(isHeld: boolean): void {
  if (!isHeld) writeLine({ event: "lock", value: false });
}

/** A run starts only workloads for which the client has methods. */
const operations: { readonly [op: string]: (value: Json) => Promise<OperationResult | void> } = {
  start: async () => {
    while (!(await succeeds(client.connect()))) await sleep(retryMs);
  },
  read: async () => ({ value: await client.read!() }),
  write: (value) => client.write!(value),
  cas: async (value) => ({ value: await client.exchange!(...(value as readonly [Json, Json])) }),
  acquire: () => acquireGrant({ take: client.lock!, reacquires: false, onChange: reportLostLock }),
  release: async () => possession?.giveBack(),
  // With a name, the client joins a group; without one, it joins an election.
  async join(value) {
    if (typeof value === "string") return acquireGrant({ take: () => client.join!(value), reacquires: true });
    // A candidate responds at once, and reports by an event when it becomes leader.
    void acquireGrant({ take: client.lock!, reacquires: true, onChange: reportLeadership });
  },
  async leave(value) {
    if (value === null) reportLeadership(false);
    await possession?.giveBack();
  },
  members: async () => ({ value: await client.members!() }),
};

/**
 * These change nothing, so their failure is definite (`ok: false`). Any other has an unknown outcome
 * (`ok: null`).
 */
const reads = new Set(["read", "members"]);

for await (const line of createInterface(process.stdin)) {
  const { id, op, value = null } = JSON.parse(line) as Request;
  // Not awaited, so that a waiting `acquire` does not block the next request.
  void operations[op]!(value).then(
    (result) => writeLine({ id, ok: true, ...result }),
    (error: unknown) => writeLine({ id, ok: reads.has(op) ? false : null, error: String(error) }),
  );
}
process.exit();
