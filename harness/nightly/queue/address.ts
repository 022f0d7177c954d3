import type { Redis } from "ioredis";
import { InputError, OperationError, messageOf } from "../../../model/errors.ts";

/** The address of a Redis server, from `--queue`. */
export interface QueueAddress {
  readonly url: string;
  /** The address without the password. */
  readonly shown: string;
}

const expected = "expected redis://HOST, with a :PORT and a /DATABASE where they are not 6379 and 0";

/** A parser for commander: "redis://10.0.0.7:6379/1", or rediss: for TLS. Throws InputError. */
export function parseQueueAddress(text: string): QueueAddress {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isRedis = url?.protocol === "redis:" || url?.protocol === "rediss:";
  // Nobody can tell where the password is in a malformed address, so the error does not quote it.
  const invalid = new InputError("--queue: the address is invalid", expected);
  if (url === undefined || !isRedis || url.hostname === "" || !/^(?:\/\d{0,4})?$/.test(url.pathname))
    throw invalid;
  if (url.search !== "" || url.hash !== "") throw invalid;
  return { url: url.href, shown: `${url.protocol}//${url.host}${url.pathname === "/" ? "" : url.pathname}` };
}

const packages = ["bullmq", "ioredis"];

/** Throws OperationError if the packages that only `--queue` needs are not installed. */
export function requireQueuePackages(): void {
  try {
    for (const name of packages) import.meta.resolve(name);
  } catch (error) {
    const names = packages.join(" and ");
    const hint = `install them beside zabcheck: npm install ${packages.join(" ")}`;
    throw new OperationError("package", `--queue needs the packages ${names}`, hint, error);
  }
}

const connectMs = 5000;
/** The pause before a new attempt to reconnect grows by this step, up to the maximum. */
const retryStepMs = 200;
const retryDelayMsMax = 5000;

/**
 * Connects to a Redis server. After its first response, a broken connection is restored as often as
 * necessary, and commands wait in the meantime. `log` receives a line about both. Throws OperationError if
 * nothing answers.
 */
export async function connectRedis(address: QueueAddress, log: (line: string) => void): Promise<Redis> {
  // The package may be missing, and every `zabcheck nightly` imports this file.
  const { Redis } = await import("ioredis");
  let hasAnswered = false;
  let lastConnectionError: string | undefined;
  let isReconnecting = false;
  const redis = new Redis(address.url, {
    lazyConnect: true,
    // BullMQ requires this: commands wait until the connection is back.
    maxRetriesPerRequest: null,
    connectTimeout: connectMs,
    // Null means no further attempt, so a wrong address fails at once.
    retryStrategy: (times) => (hasAnswered ? Math.min(retryDelayMsMax, retryStepMs * times) : null),
  });
  redis.on("error", (error: Error) => (lastConnectionError = error.message));
  redis.on("reconnecting", () => {
    if (!isReconnecting) log(`the connection to ${address.shown} was lost and is being restored`);
    isReconnecting = true;
  });
  redis.on("ready", () => {
    if (isReconnecting) log(`${address.shown} answers again`);
    isReconnecting = false;
  });
  try {
    await redis.connect();
    await redis.ping();
    hasAnswered = true;
    return redis;
  } catch (error) {
    redis.disconnect();
    const cause = lastConnectionError || messageOf(error);
    throw new OperationError(
      "queue",
      `no Redis server answers at ${address.shown}: ${cause}`,
      "start one there, or correct --queue",
      error,
    );
  }
}

/** Throws OperationError if nothing answers or if a package is missing. */
export async function tryRedis(address: QueueAddress): Promise<void> {
  requireQueuePackages();
  const redis = await connectRedis(address, () => undefined);
  redis.disconnect();
}
