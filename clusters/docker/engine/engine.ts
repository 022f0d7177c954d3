import { OperationError } from "../../../model/index.ts";
import type Docker from "dockerode";
import { dockerodeOptions, findEngine } from "./engine-address.ts";

/** The Engine's API, provided by dockerode, which is loaded when an Engine is first needed. */
export type Engine = Docker;

/** An error from the Engine. */
interface EngineError extends Error {
  readonly statusCode?: number;
  readonly code?: string;
}

/** The time limit of one call. An Engine that hangs is an error. Streams use `streamingEngine`. */
const callTimeoutMs = 60_000;

/**
 * Node ends a large request with an empty write. On a busy machine, the Engine can answer before that write,
 * which fails with EPIPE if the Engine has closed the connection. With this header, we close it instead.
 */
const headers = { Connection: "keep-alive" };

/**
 * Connects to the Engine that `findEngine` names, and checks that it answers. Throws OperationError
 * "no-docker".
 */
export async function connectEngine(): Promise<Engine> {
  try {
    const engine = await newEngine(callTimeoutMs, await apiVersion());
    await engine.ping();
    return engine;
  } catch (error) {
    throw noEngine(error);
  }
}

/** The same Engine without a time limit for calls, for builds, exports and shells. */
export async function streamingEngine(): Promise<Engine> {
  return newEngine(0, await apiVersion());
}

/** The version of the API for which this code is written: that of Docker 20.10. */
const wantedMinor = 41;
/** The Engine starts several programs to answer that question, so it is asked only once. */
const versionByUrl = new Map<string, string>();

/**
 * The version that is nearest to ours among those that the Engine serves. Without a version, an Engine
 * answers in its newest, which may have dropped a field.
 */
async function apiVersion(): Promise<string> {
  const { url } = findEngine();
  if (!versionByUrl.has(url)) {
    const { ApiVersion, MinAPIVersion } = await (await newEngine(callTimeoutMs)).version();
    const minorOf = (version: string | undefined): number => Number(version?.split(".")[1] ?? wantedMinor);
    versionByUrl.set(
      url,
      `v1.${Math.min(Math.max(wantedMinor, minorOf(MinAPIVersion)), minorOf(ApiVersion))}`,
    );
  }
  return versionByUrl.get(url)!;
}

/** What the Engine's machine has. */
export interface EngineResources {
  readonly processors: number;
  readonly memoryBytes: number;
}

/** Throws OperationError. */
export async function engineResources(): Promise<EngineResources> {
  const engine = await connectEngine();
  try {
    const { NCPU, MemTotal } = (await engine.info()) as { readonly NCPU: number; readonly MemTotal: number };
    return { processors: NCPU, memoryBytes: MemTotal };
  } catch (error) {
    throw engineFailure("describe its machine", error);
  }
}

async function newEngine(timeout: number, version?: string): Promise<Engine> {
  const { default: Engine } = await import("dockerode");
  const options = { ...dockerodeOptions(findEngine()), timeout, headers, version };
  // dockerode would read this folder again, and demand a client's certificate even without TLS.
  const { DOCKER_CERT_PATH } = process.env;
  delete process.env["DOCKER_CERT_PATH"];
  try {
    return new Engine(options);
  } finally {
    if (DOCKER_CERT_PATH !== undefined) process.env["DOCKER_CERT_PATH"] = DOCKER_CERT_PATH;
  }
}

/** True if Podman serves the Engine's API. */
export async function isPodman(engine: Engine): Promise<boolean> {
  const { Components } = await engine.version();
  return Components.some(({ Name }) => Name.includes("Podman"));
}

function noEngine(cause: unknown): OperationError {
  const { code, message } = asEngineError(cause);
  const { url, source } = findEngine();
  const at = `${url} (${source})`;
  if (code === "EACCES" || code === "EPERM") {
    return new OperationError(
      "no-docker",
      `no permission to use the Docker Engine at ${at}`,
      "add your user to the group 'docker' and log in again",
      cause,
    );
  }
  const why = code === "ENOENT" ? "there is no such socket" : (code ?? message.trim());
  return new OperationError(
    "no-docker",
    `no Docker Engine answers at ${at}: ${why}`,
    "start Docker or Podman, choose another Engine with DOCKER_HOST or a Docker context, or use --cluster embedded",
    cause,
  );
}

/** True if the Engine answered "no such container, network, volume or image". */
export function isMissing(error: unknown): boolean {
  return asEngineError(error).statusCode === 404;
}

/** True if the object is already in that state (304), or if somebody else is changing it (409). */
export function isConflict(error: unknown): boolean {
  const { statusCode } = asEngineError(error);
  return statusCode === 304 || statusCode === 409;
}

/** The Engine's message, on one line. */
export function reasonOf(error: unknown): string {
  const { message } = asEngineError(error);
  return message
    .replace(/^\(HTTP code \d+\) [^-]* - /, "")
    .replaceAll(/\s+/g, " ")
    .trim();
}

/**
 * Converts the failure of a call into an OperationError that says what was tried. Keeps an existing
 * OperationError.
 */
export function engineFailure(what: string, error: unknown): OperationError {
  if (error instanceof OperationError) return error;
  const { code } = asEngineError(error);
  if (code === "ENOENT" || code === "ECONNREFUSED" || code === "EACCES") return noEngine(error);
  const reason = reasonOf(error);
  return new OperationError("docker", `Docker could not ${what}: ${reason}`, hintOf(reason), error);
}

const hints: readonly (readonly [RegExp, string])[] = [
  [
    /no command specified|executable file not found/i,
    "is the image compatible with the official ZooKeeper image?",
  ],
  [/no space left on device/i, "free disk space: `docker system df` shows what the Engine keeps"],
  [
    /socket hang up|ECONNRESET|EPIPE/i,
    "the Engine took too long or went away: is it alive (`docker version`)?",
  ],
  [/no such image/i, "make it with `zabcheck docker image`, or load it with `docker pull` or `docker load`"],
];

function hintOf(reason: string): string {
  for (const [pattern, hint] of hints) if (pattern.test(reason)) return hint;
  return "`docker info` and the Engine's own log may show more";
}

function asEngineError(error: unknown): EngineError {
  return error instanceof Error ? error : new Error(String(error));
}
