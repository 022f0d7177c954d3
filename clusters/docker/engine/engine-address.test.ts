import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { dockerodeOptions, findEngine } from "./engine-address.ts";

const HOME = mkdtempSync(join(tmpdir(), "zabcheck-home-"));
afterAll(() => rmSync(HOME, { recursive: true }));

// As `docker context create` and `docker context use` of Docker 28 write them.
const colima = "f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16";
const far = "512eea46ceb3921dff4363c7069d89d4964d1d9fccaa0f411851a7aa60a5c868";
const context = (Name: string, Host: string): string =>
  JSON.stringify({ Name, Metadata: {}, Endpoints: { docker: { Host, SkipTLSVerify: false } } });
for (const [name, text] of Object.entries({
  "config.json": '{ "auths": {}, "currentContext": "colima" }',
  "ca.pem": "own authority",
  "certs/ca.pem": "named authority",
  [`contexts/meta/${colima}/meta.json`]: context("colima", "unix:///vm/docker.sock"),
  [`contexts/meta/${far}/meta.json`]: context("far", "tcp://far:4000"),
  [`contexts/tls/${far}/docker/ca.pem`]: "far authority",
})) {
  const path = join(HOME, ".docker", name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

const secure = (ca: string, rejectUnauthorized = true): object => ({
  protocol: "https",
  agent: { options: { ca: Buffer.from(ca), rejectUnauthorized } },
});
const service = { DOCKER_HOST: "tcp://docker" };

test.each<[NodeJS.ProcessEnv, object]>([
  [{}, { socketPath: "/vm/docker.sock" }],
  [{ DOCKER_HOST: "" }, { socketPath: "/vm/docker.sock" }],
  [{ DOCKER_CONTEXT: "far" }, { host: "far", port: "4000", ...secure("far authority") }],
  [{ DOCKER_CONTEXT: "default" }, { socketPath: expect.stringContaining("/run/") }],
  [{ DOCKER_CONFIG: HOME }, { socketPath: expect.stringContaining("/run/") }],
  [
    { ...service, DOCKER_CONTEXT: "far" },
    { protocol: "http", host: "docker", port: 2375 },
  ],
  [
    { ...service, DOCKER_TLS_VERIFY: "true" },
    { port: 2376, ...secure("own authority") },
  ],
  [
    { ...service, DOCKER_TLS_VERIFY: "1", DOCKER_CERT_PATH: `${HOME}/.docker/certs` },
    secure("named authority"),
  ],
  [{ ...service, DOCKER_TLS: "1" }, secure("own authority", false)],
])("finds the Engine with %j", (environment, options) => {
  expect(dockerodeOptions(findEngine({ HOME, ...environment }))).toMatchObject(options);
});

test("a context that does not exist is an error, and never means the local Engine", () => {
  expect(() => findEngine({ HOME, DOCKER_CONTEXT: "gone" })).toThrow(
    "the Docker context 'gone' cannot be read",
  );
});
