import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { Agent } from "node:http";
import { Agent as SecureAgent } from "node:https";
import { join } from "node:path";
import type { DockerOptions } from "dockerode";
import { z } from "zod";
import { OperationError } from "../../../model/index.ts";

/** Where the Engine is. */
export interface EngineAddress {
  /** "unix:///var/run/docker.sock", "tcp://docker:2376" or "ssh://me@host". */
  readonly url: string;
  /** What has chosen it, for messages. */
  readonly source: string;
  /** `folder` may have ca.pem, cert.pem and key.pem. */
  readonly tls?: { readonly folder: string; readonly verifies: boolean } | undefined;
}

const configSchema = z.object({ currentContext: z.string().optional() });
const contextSchema = z.object({
  Endpoints: z.object({ docker: z.object({ Host: z.string(), SkipTLSVerify: z.boolean().optional() }) }),
});

/**
 * Finds the Engine as the `docker` command does: by DOCKER_HOST, DOCKER_CONTEXT, or the current context.
 * Without these, it takes the first socket of Docker or Podman that exists. Throws OperationError "no-docker"
 * for a context that cannot be read.
 */
export function findEngine(environment: NodeJS.ProcessEnv = process.env): EngineAddress {
  const { DOCKER_HOST, DOCKER_CONTEXT, DOCKER_CONFIG, DOCKER_CERT_PATH, DOCKER_TLS_VERIFY, DOCKER_TLS } =
    environment;
  // `||` is intended here and below: an empty variable counts as unset.
  const folder = DOCKER_CONFIG || join(environment["HOME"] ?? environment["USERPROFILE"] ?? "/", ".docker");
  if (DOCKER_HOST) {
    const tls = { folder: DOCKER_CERT_PATH || folder, verifies: Boolean(DOCKER_TLS_VERIFY) };
    return {
      url: DOCKER_HOST,
      source: "DOCKER_HOST",
      tls: DOCKER_TLS_VERIFY || DOCKER_TLS ? tls : undefined,
    };
  }
  const context = DOCKER_CONTEXT || currentContext(folder);
  if (context && context !== "default") return readContext(context, join(folder, "contexts"));
  return { url: defaultUrl(folder, environment), source: "the default" };
}

function currentContext(configFolder: string): string | undefined {
  const path = join(configFolder, "config.json");
  return existsSync(path) ? readJson(path, configSchema, path).currentContext : undefined;
}

function defaultUrl(configFolder: string, environment: NodeJS.ProcessEnv): string {
  if (process.platform === "win32") return "npipe:////./pipe/docker_engine";
  const runtime = environment["XDG_RUNTIME_DIR"] ?? "/run";
  const sockets = [
    "/var/run/docker.sock",
    `${configFolder}/run/docker.sock`,
    `${runtime}/docker.sock`,
    `${runtime}/podman/podman.sock`,
  ];
  return `unix://${sockets.find(existsSync) ?? sockets[0]}`;
}

/** Docker keeps a context's files in folders that are named by the hash of its name. */
function readContext(name: string, contexts: string): EngineAddress {
  const id = createHash("sha256").update(name).digest("hex");
  const source = `the Docker context '${name}'`;
  const { Host, SkipTLSVerify = false } = readJson(
    join(contexts, "meta", id, "meta.json"),
    contextSchema,
    source,
  ).Endpoints.docker;
  const tls = { folder: join(contexts, "tls", id, "docker"), verifies: !SkipTLSVerify };
  // A context has no switch for TLS. It uses TLS if it has certificates, or says not to verify them.
  return { url: Host, source, tls: SkipTLSVerify || existsSync(tls.folder) ? tls : undefined };
}

function readJson<T>(path: string, schema: z.ZodType<T>, what: string): T {
  try {
    return schema.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch (error) {
    throw new OperationError(
      "no-docker",
      `${what} cannot be read`,
      "see `docker context ls`, or set DOCKER_HOST",
      error,
    );
  }
}

/** The options with which dockerode reaches that address. */
export function dockerodeOptions({ url, tls }: EngineAddress): DockerOptions & { readonly agent?: Agent } {
  const socketPath = /^(?:unix|npipe):\/\/(.+)/.exec(url)?.[1];
  // Node's default agent reuses idle connections. If the Engine closes one while a long check blocks this
  // thread, the next call fails with EPIPE.
  const agent = new Agent({ keepAlive: false });
  if (socketPath !== undefined) return { socketPath, agent };
  const { protocol, hostname: host, port } = new URL(url.includes("://") ? url : `tcp://${url}`);
  // The agent makes the connection itself, so the host and the port are only placeholders.
  if (protocol === "ssh:") return { protocol: "http", host, port: 80, agent: sshAgent(url) };
  if (tls === undefined) return { protocol: "http", host, port: port || 2375, agent };
  const [ca, cert, key] = ["ca.pem", "cert.pem", "key.pem"]
    .map((name) => join(tls.folder, name))
    .map((path) => (existsSync(path) ? readFileSync(path) : undefined));
  return {
    protocol: "https",
    host,
    port: port || 2376,
    agent: new SecureAgent({ ca, cert, key, rejectUnauthorized: tls.verifies }),
  };
}

/**
 * Connects by the user's `ssh`, as the `docker` command does. dockerode's own client would accept any host
 * key.
 */
function sshAgent(url: string): Agent {
  // `dial-stdio` relays its standard input and output to the remote Engine. The shell connects both to
  // descriptor 3. The URL is passed as $0, so that the shell does not interpret it.
  // A child's fourth stream is one socket for both directions, which is what an HTTP client needs.
  const words = ["-c", 'exec ssh -T -- "$0" docker system dial-stdio <&3 >&3 3>&-', url];
  const createConnection = (): unknown =>
    spawn("sh", words, { stdio: ["ignore", "ignore", "inherit", "pipe"] }).stdio[3];
  return Object.assign(new Agent(), { createConnection });
}
