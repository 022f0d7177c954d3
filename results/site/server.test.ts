import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { manifestFor } from "../page/testing/store.ts";
import { servePage, type PageServer } from "./server.ts";
import { StoreReader } from "./store-reader.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-server-"));
const store = join(folder, "results");
const run = join(store, "register", "a#b%2e");
let server: PageServer;

beforeAll(async () => {
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifestFor()));
  writeFileSync(join(run, "history.jsonl"), Buffer.from([0x61, 0xff, 0x62]));
  writeFileSync(join(run, "page.html"), "<script>alert(1)</script>");
  writeFileSync(join(folder, "secret"), "secret");
  symlinkSync(join(folder, "secret"), join(run, "link"));
  symlinkSync(folder, join(store, "out"));
  server = await servePage(new StoreReader(store, "0.1.0"), { page: { script: "", style: "" } });
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true, force: true });
});

interface Reply {
  readonly status: number;
  readonly headers: { readonly [name: string]: unknown };
  readonly body: Buffer;
}

const rootOf = (url: string): string => new URL(url).pathname.slice(0, -1);

/** Sends the path after the token. */
function ask(path: string, headers: { [name: string]: string } = {}, method = "GET"): Promise<Reply> {
  return send(rootOf(server.url) + path, headers, method);
}

/** Sends the path as it is. `fetch` would remove "..". */
function send(path: string, headers: { [name: string]: string } = {}, method = "GET"): Promise<Reply> {
  const { hostname: host, port } = new URL(server.url);
  return new Promise((resolve, reject) => {
    const asked = request({ host, port, path, headers, method }, (response) => {
      const parts: Buffer[] = [];
      response.on("data", (part: Buffer) => parts.push(part));
      response.on("end", () =>
        resolve({ status: response.statusCode!, headers: response.headers, body: Buffer.concat(parts) }),
      );
    });
    asked.on("error", reject).end();
  });
}

const inRun = (file: string): string => `/store/register/a%23b%252e/${file}`;

test("serves the page and the files of the store, byte by byte", async () => {
  expect(await ask("/")).toMatchObject({ status: 200 });
  expect((await ask(inRun("history.jsonl"))).body).toEqual(Buffer.from([0x61, 0xff, 0x62]));
  const end = await ask(inRun("history.jsonl"), { range: "bytes=1-" });
  expect([end.status, end.headers["content-range"], end.body.length]).toEqual([206, "bytes 1-2/3", 2]);
});

const routes = [
  "/",
  "/app.js",
  "/app.css",
  "/index.json",
  "/listing/register/a%23b%252e.json",
  inRun("history.jsonl"),
];

test.each(routes)("%s needs this server's token", async (path) => {
  const other = await servePage(new StoreReader(store, "0.1.0"), { page: { script: "", style: "" } });
  await other.close();
  const root = rootOf(server.url);
  for (const wrong of ["", rootOf(other.url), root.slice(0, -1), `${root}0`, `/x/..${root}`]) {
    const { status, headers, body } = await send(wrong + path);
    expect([status, headers["etag"]]).toEqual([403, undefined]);
    expect(String(body)).toMatch(/^Open the whole address that zabcheck serve has printed[^/]*$/);
    expect((await send(wrong + path, {}, "HEAD")).status).toBe(403);
  }
  const { status, headers } = await ask(path);
  expect([status, headers["referrer-policy"], headers["set-cookie"]]).toEqual([
    200,
    "no-referrer",
    undefined,
  ]);
});

test("the address may lack its last slash", async () => {
  expect((await ask("")).headers["location"]).toBe(`${rootOf(server.url)}/`);
});

test("a ticket leads to the token once, and only for the user", async () => {
  let isUser = false;
  const ticket = `${rootOf(server.ticketUrl(async () => isUser))}/`;
  expect((await send(ticket)).status).toBe(403);
  isUser = true;
  expect((await send(ticket)).headers["location"]).toBe(`${rootOf(server.url)}/`);
  expect((await send(ticket)).status).toBe(403);
});

test("a stored page cannot learn the token from its address", async () => {
  const address = String((await ask(inRun("page.html"))).headers["location"]);
  expect(address).not.toContain(rootOf(server.url));
  expect(String((await send(address)).body)).toContain("<script>");
  for (const path of [...routes, inRun("other.html")])
    expect((await send(address.replace(inRun("page.html"), path))).status).toBe(403);
  expect((await ask(inRun("page.htm%6c"))).headers["content-type"]).toMatch(/^text\/plain/);
});

test.each([
  ["another name that leads here", "evil.example"],
  ["its own name with another port", "127.0.0.1:1"],
  ["a name that begins like its own", "127.0.0.1.evil.example"],
])("refuses requests to %s", async (_, host) => {
  for (const path of ["/", "/index.json", inRun("history.jsonl")]) {
    expect((await ask(path, { host })).status).toBe(421);
  }
});

test.each([
  "/store/../secret",
  "/store/register/../../secret",
  "/store/%2e%2e/secret",
  "/store/..%2fsecret",
  "/store/register%2f..%2f..%2fsecret",
  "/store/%252e%252e/secret",
  "/store/./../secret",
  "/store//etc/passwd",
  "/store/%00",
  "/store/out/secret",
  inRun("link"),
  inRun("../../../secret"),
  "/listing/../secret.json",
  "/listing/out.json",
  "/../secret",
  "/%ff",
])("serves nothing outside of the store: %s", async (path) => {
  const { status, body } = await ask(path);
  expect([400, 404]).toContain(status);
  expect(body.toString()).not.toContain("secret");
});

test("files of the store cannot act as part of the page", async () => {
  const { headers } = await send(String((await ask(inRun("page.html"))).headers["location"]));
  expect(headers["content-security-policy"]).toMatch(/^sandbox allow-scripts/);
  expect(headers["content-security-policy"]).not.toContain("allow-same-origin");
  const other = await ask(inRun("manifest.json"));
  expect(other.headers["content-type"]).toBe("text/plain; charset=utf-8");
  expect(other.headers["x-content-type-options"]).toBe("nosniff");
});

test("the page may load nothing from elsewhere, and nobody may frame it", async () => {
  const policy = String((await ask("/")).headers["content-security-policy"]);
  expect(policy).toContain("default-src 'none'");
  expect(policy).toContain("script-src 'self';");
  expect(policy).toContain("frame-ancestors 'none'");
  expect(policy).not.toMatch(/https?:|unsafe-eval|\*/);
});

test("listens on the loopback interface only, and never writes", async () => {
  expect((await ask("/", {}, "POST")).status).toBe(405);
  const others = Object.values(networkInterfaces())
    .flatMap((each) => each ?? [])
    .filter(({ internal, family }) => !internal && family === "IPv4");
  for (const { address } of others) {
    await expect(fetch(server.url.replace("127.0.0.1", address))).rejects.toThrow("fetch failed");
  }
});
