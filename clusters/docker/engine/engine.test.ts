import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type IncomingMessage, type Server, createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { OperationError } from "../../../model/index.ts";
import { connectEngine, engineFailure } from "./engine.ts";
import { dockerForTests } from "../../testing/docker.ts";

afterEach(() => vi.unstubAllEnvs());

test("a missing socket and a missing Engine each give one readable line with a hint", async () => {
  for (const [host, why] of [
    ["unix:///nonexistent/docker.sock", /no such socket/],
    ["tcp://127.0.0.1:1", /ECONNREFUSED/],
  ] as const) {
    vi.stubEnv("DOCKER_HOST", host);
    const error = await connectEngine().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(OperationError);
    expect(error).toMatchObject({
      code: "no-docker",
      message: expect.stringMatching(why),
      hint: expect.stringContaining("DOCKER_HOST"),
    });
    expect(String(error)).not.toContain("\n");
  }
});

test("without an Engine, tests are skipped with the reason, or fail if one is required", async () => {
  vi.stubEnv("DOCKER_HOST", "unix:///nonexistent/docker.sock");
  vi.stubEnv("ZABCHECK_REQUIRE_DOCKER", "");
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  const docker = await dockerForTests();
  expect(docker.title("ensemble")).toMatch(/^ensemble \(skipped: no Docker Engine answers/);
  expect(warn).toHaveBeenCalledOnce();
  vi.stubEnv("ZABCHECK_REQUIRE_DOCKER", "1");
  await expect(dockerForTests()).rejects.toBeInstanceOf(OperationError);
});

test("the Engine's errors say what was tried and what helps", () => {
  const respond = (text: string): OperationError =>
    engineFailure("make s1", new Error(`(HTTP code 500) server error - ${text} `));
  expect(respond("write /x: no space left on device").hint).toContain("disk");
  expect(respond("something\nodd")).toMatchObject({
    message: "Docker could not make s1: something odd",
  });
});

test("an ssh:// address goes to the user's ssh, and DOCKER_CERT_PATH need not have certificates", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-ssh-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const response = String.raw`HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nOK`;
  const script = `#!/bin/sh\necho "$@" >"$0.words"; read request; printf '${response}'; cat >/dev/null`;
  writeFileSync(join(folder, "ssh"), script, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  vi.stubEnv("DOCKER_HOST", "ssh://me@far:2222");
  vi.stubEnv("DOCKER_CERT_PATH", folder);
  await connectEngine();
  expect(readFileSync(join(folder, "ssh.words"), "utf8")).toBe(
    "-T -- ssh://me@far:2222 docker system dial-stdio\n",
  );
});

/** Starts an Engine that answers "OK" to every call, and points DOCKER_HOST at it. */
async function startFakeEngine(): Promise<Server> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-engine-"));
  const socket = join(folder, "docker.sock");
  const server = createServer((_, response) => response.end("OK")).listen(socket);
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  await once(server, "listening");
  vi.stubEnv("DOCKER_HOST", `unix://${socket}`);
  return server;
}

test("the Engine is asked to leave a connection open, and we close it after the call", async () => {
  const server = await startFakeEngine();
  server.keepAliveTimeout = 0;
  const requested = once(server, "request");
  await connectEngine();
  const [{ headers, socket }] = (await requested) as [IncomingMessage];
  expect(headers.connection).toBe("keep-alive");
  await expect.poll(() => socket.destroyed).toBe(true);
});

test("a call succeeds after the Engine has closed its idle connections", async () => {
  const server = await startFakeEngine();
  const engine = await connectEngine();
  server.closeIdleConnections();
  expect(String(await engine.ping())).toBe("OK");
});
