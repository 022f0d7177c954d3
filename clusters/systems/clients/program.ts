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

interface Done {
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
const { name: system, ...more } = JSON.parse(ZABCHECK_SYSTEM) as { readonly name: string } & Pick<
  ClientOptions,
  "addresses" | "settings"
>;
const sessionMs = Number(ZABCHECK_SESSION_MS);
const client = await clientOf(system, {
  ...more,
  servers: ZABCHECK_SERVERS.split(","),
  first: Number(/\d+$/.exec(ZABCHECK_CLIENT)?.[0] ?? 0),
  name: ZABCHECK_CLIENT,
  sessionMs,
});
const say = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`);

/** What this client holds or is trying to acquire. */
let possession: Possession | undefined;

async function get(options: Omit<PossessionOptions, "sessionMs">): Promise<Done> {
  possession = new Possession({ ...options, sessionMs });
  const token = await possession.get();
  return token === undefined ? {} : { token };
}

const tellLead = (value: boolean, token?: number): void =>
  say({ event: "leader", value, ...(token === undefined ? {} : { token }) });
/** The response to `acquire` says that it has the lock. */
const tellLoss = (value: boolean): void => void (value || say({ event: "lock", value }));

/** A run starts only workloads for which the client has methods. */
const operations: { readonly [op: string]: (value: Json) => Promise<Done | void> } = {
  start: async () => {
    while (!(await succeeds(client.connect()))) await sleep(retryMs);
  },
  read: async () => ({ value: await client.read!() }),
  write: (value) => client.write!(value),
  cas: async (value) => ({ value: await client.exchange!(...(value as readonly [Json, Json])) }),
  acquire: () => get({ take: client.lock!, again: false, onChange: tellLoss }),
  release: async () => possession?.giveBack(),
  // With a name, the client joins a group; without one, it joins an election.
  async join(value) {
    if (typeof value === "string") return get({ take: () => client.join!(value), again: true });
    void get({ take: client.lock!, again: true, onChange: tellLead });
  },
  leave: async () => possession?.giveBack(),
  members: async () => ({ value: await client.members!() }),
};

/** Failures that changed nothing. */
const reads = new Set(["read", "members"]);

for await (const line of createInterface(process.stdin)) {
  const { id, op, value = null } = JSON.parse(line) as Request;
  void operations[op]!(value).then(
    (done) => say({ id, ok: true, ...done }),
    (error: unknown) => say({ id, ok: reads.has(op) ? false : null, error: String(error) }),
  );
}
process.exit();
