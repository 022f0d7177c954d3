import type { Cluster, Endpoint } from "../../clusters/index.ts";
import { type ServerName, serverFactDraft } from "../../model/index.ts";
import type { RunContext } from "./run-context.ts";

/** They need a request with a body, or change what the server does. */
const harmfulCommands: ReadonlySet<string> = new Set(["restore", "shed_connections", "set_trace_mask"]);

/** Stands for the page that lists the commands of a release. */
const listing = "";

/** The root's ACL is open, so any user may take a snapshot. But there must be a user. */
const login = { Authorization: "digest admin:zabcheck" };
const snapshotShare = 0.1;
const strangerShare = 0.2;

const restMs = 300;
const firstAttemptMs = 2000;
/** The first call on a busy machine takes seconds, because the JVM then loads Jackson. */
const secondAttemptMs = 30_000;
const witnessSessionMs = 4000;

export interface AdminCall {
  readonly command: string;
  /** Without a login, the server must refuse. */
  readonly isStranger?: boolean;
}

/** `idle` is the response of a server that does not serve. */
export type AdminResult =
  | { readonly outcome: "answered" | "idle"; readonly text: string }
  | { readonly outcome: "failed"; readonly failure: string };

/**
 * Calls the commands of the servers' admin servers until the run stops, and records the outcomes for the
 * check `admin-server`.
 */
export async function callAdminServers(context: RunContext): Promise<void> {
  const endpoints = [...(context.cluster.endpoints?.() ?? [])];
  await Promise.all(
    endpoints.flatMap(([server, { admin }]) => (admin ? callAt(context, server, admin) : [])),
  );
}

async function callAt(context: RunContext, server: ServerName, admin: Endpoint): Promise<void> {
  const random = context.random(`admin/${server}`);
  while (!context.stopping) {
    // An upgrade changes the list, so it is read each time.
    const page = await callAndRecord(context, server, admin, { command: listing });
    const commands = [...page.matchAll(/\/commands\/(\w+)/g)]
      .map(([, name]) => name!)
      .filter((name) => !harmfulCommands.has(name));
    if (commands.length > 0) {
      const takesSnapshot = commands.includes("snapshot") && random.chance(snapshotShare);
      const command = takesSnapshot ? "snapshot" : random.pick(commands);
      const isStranger = command === "snapshot" && random.chance(strangerShare);
      await callAndRecord(context, server, admin, { command, isStranger });
    }
    await context.sleep(restMs);
  }
}

/** Returns the text of the response, or "" if there is none. */
async function callAndRecord(
  context: RunContext,
  server: ServerName,
  admin: Endpoint,
  call: AdminCall,
): Promise<string> {
  let result: AdminResult | undefined = await callAdmin(admin, call, firstAttemptMs);
  // Any command may fail while its server is dead, frozen or between two terms.
  if (result.outcome === "failed")
    result = await whileServing(context.cluster, server, (signal) =>
      callAdmin(admin, call, secondAttemptMs, signal),
    );
  if (result === undefined || result.outcome === "idle") return "";

  const fact = { f: "admin-command", server, command: call.command } as const;
  if (result.outcome === "failed") {
    context.record(serverFactDraft({ ...fact, failure: result.failure }));
    return "";
  }
  if (call.command !== listing) context.record(serverFactDraft(fact));
  return result.text;
}

/**
 * The result of `work` if the server has served all the time; otherwise undefined. A session is the witness:
 * its connection ends with the server's term, and when the server stops answering its pings.
 */
async function whileServing<Result>(
  cluster: Cluster,
  server: ServerName,
  work: (lost: AbortSignal) => Promise<Result>,
): Promise<Result | undefined> {
  const lost = new AbortController();
  const witness = await cluster.connect({
    server,
    sessionTimeoutMs: witnessSessionMs,
    connectTimeoutMs: firstAttemptMs,
    onClose: () => lost.abort(),
  });
  if (!witness.connected) return undefined;
  const result = await work(lost.signal);
  // The leader has to answer this, so the term has not ended.
  const sync = await witness.client.request({ op: "sync", path: "/" });
  await witness.client.close();
  return sync.outcome === "answered" && sync.response.error === null ? result : undefined;
}

/** Sends one command. Never throws. */
export async function callAdmin(
  { host, port }: Endpoint,
  { command, isStranger = false }: AdminCall,
  timeoutMs: number,
  cancelled?: AbortSignal,
): Promise<AdminResult> {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), timeoutMs);
  cancelled?.addEventListener("abort", () => abort.abort());
  try {
    const response = await fetch(`http://${host}:${port}/commands/${command}`, {
      headers: isStranger ? {} : login,
      signal: abort.signal,
    });
    const text = await response.text();
    if (response.ok && text.includes("not currently serving requests")) return { outcome: "idle", text };
    const failure = failureOf(response, text, isStranger);
    return failure === undefined ? { outcome: "answered", text } : { outcome: "failed", failure };
  } catch {
    const failure = abort.signal.aborted ? `no response within ${timeoutMs / 1000} s` : "no whole response";
    return { outcome: "failed", failure };
  } finally {
    clearTimeout(timer);
  }
}

const unauthorized = 401;
const tooManyRequests = 429;

function failureOf({ ok, status, headers }: Response, text: string, isStranger: boolean): string | undefined {
  if (isStranger) return status === unauthorized ? undefined : `status ${status} without a login`;
  if (!ok) return status === tooManyRequests ? undefined : `status ${status}`;
  // If a server cannot serialize a result, it has already sent its status and a part of the text.
  const isJson = headers.get("content-type")?.includes("json") === true;
  return isJson && !isWholeResult(text) ? "a broken JSON result" : undefined;
}

function isWholeResult(text: string): boolean {
  try {
    return "command" in (JSON.parse(text) as object);
  } catch {
    return false;
  }
}
