import { createReadStream, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { chromium, type Browser, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  inlineEntry,
  readPageFiles,
  servePage,
  StoreReader,
  writeSite,
  type PageFiles,
} from "../../site/index.ts";
import { flawsOf } from "./flaws.ts";

export { beginNightlyRun } from "./nightly.ts";

/** The headless shell needs half the processor time, because it does not draw a browser's own controls. */
const headlessShell = "/usr/bin/chromium-headless-shell";
const browserPath =
  process.env["CHROMIUM"] ?? (existsSync(headlessShell) ? headlessShell : "/usr/bin/chromium");
const flags = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/** A page that a test looks at. Playwright waits for what a test clicks or reads, so no test sleeps. */
export interface Seen {
  readonly page: Page;
  /** Everything visible, once it contains this text. */
  text(expected: string | RegExp): Promise<string>;
  /** What is wrong with the page's looks (see `flawsOf`). These selectors must be on its first screen. */
  flaws(...evidence: readonly string[]): Promise<readonly string[]>;
  /** Opens another address of the page, such as "#/run/...". */
  go(hash: string): Promise<void>;
}

/** Extra abilities for a test of the served page. */
export interface SeenServed extends Seen {
  /** Stops the server, does something, and starts one on the same port, whose address another tab opens. */
  restart(meanwhile: () => Promise<void>): Promise<void>;
}

export interface Look {
  /** "#/run/register/20260101T000000Z-1"; by default the list of everything. */
  readonly hash?: string;
  readonly width?: number;
  readonly scheme?: "light" | "dark";
}

export interface PageTests {
  /** The folder for this file's results, empty at first. */
  readonly store: string;
  /** Serves the store and opens the page. */
  served(look: Look, test: (seen: SeenServed) => Promise<void>): Promise<void>;
  /** Writes the store as files, and opens the page from an ordinary web server. */
  written(look: Look, test: (seen: Seen) => Promise<void>): Promise<void>;
  /** Opens a self-contained file with this entry's data from disk. */
  inlined(id: string, look: Look, test: (seen: Seen) => Promise<void>): Promise<void>;
  /** Opens the file that `write` creates at the given path, such as the `--report` of a command. */
  reported(write: (path: string) => Promise<unknown>, test: (seen: Seen) => Promise<void>): Promise<void>;
  /** Opens the address that a command has printed. */
  opened(url: string, test: (seen: Seen) => Promise<void>): Promise<void>;
  /** For a test that looks at a page besides its own work. */
  readonly hasBrowser: boolean;
  /** A test in the browser. It is skipped if there is none; set CHROMIUM to the path of yours. */
  readonly test: ReturnType<typeof test.skipIf>;
}

/**
 * Prepares the tests of a file: builds the page unless `npm test` has done so, and starts and stops a
 * browser. Each look fails if the page reports an error, breaks its policy, or requests anything from another
 * origin.
 */
export function pageTests(): PageTests {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-page-"));
  const store = join(folder, "results");
  const reader = new StoreReader(store, "0.0.0");
  let browser: Browser | undefined;
  let files: PageFiles | undefined;
  const hasBrowser = existsSync(browserPath);
  beforeAll(async () => {
    if (!hasBrowser) return;
    const built = join(folder, "page");
    const isBuilt = process.env["MODE"] === "built";
    if (!isBuilt) {
      const { build } = await import("vite");
      await build({ root: fileURLToPath(new URL("..", import.meta.url)), build: { outDir: built } });
    }
    files = isBuilt ? readPageFiles() : readPageFiles(built);
    browser = await chromium.launch({ executablePath: browserPath, args: flags });
  }, 900_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const look = (url: string, how: Look, body: (seen: Seen) => Promise<void>): Promise<void> =>
    openPage(browser!, url, how, body);

  return {
    store,
    hasBrowser,
    async served(how, body) {
      await withLiveServer(reader, files!, (url, restart) =>
        look(url, how, (seen) =>
          body({
            ...seen,
            async restart(meanwhile) {
              const newUrl = await restart(meanwhile);
              await (await seen.page.context().newPage()).goto(newUrl);
            },
          }),
        ),
      );
    },
    async written(how, body) {
      const site = join(folder, "site");
      writeSite(reader, site, files!);
      await withStaticServer(site, (url) => look(url, how, body));
    },
    async inlined(id, how, body) {
      const file = join(folder, "report.html");
      writeFileSync(file, inlineEntry(reader, id, { page: files! }));
      await look(pathToFileURL(file).href, { hash: "", ...how }, body);
    },
    async reported(write, body) {
      const file = join(mkdtempSync(join(folder, "report-")), "report.html");
      await write(file);
      await look(pathToFileURL(file).href, {}, body);
    },
    opened: (url, body) => look(url, {}, body),
    // `skipIf(false)` would overrule a tag that skips a test.
    test: hasBrowser ? test : test.skip,
  };
}

async function openPage(
  browser: Browser,
  url: string,
  how: Look,
  body: (seen: Seen) => Promise<void>,
): Promise<void> {
  const { hash = "", width = 1280, scheme = "light" } = how;
  const context = await browser.newContext({ viewport: { width, height: 900 }, colorScheme: scheme });
  // Chromium drops all requests when a test of Docker adds a network. vitest.config.ts repeats a test that
  // fails this way.
  let dropped: string | undefined;
  context.on("requestfailed", (request) => {
    dropped ??= /ERR_NETWORK_CHANGED/.exec(request.failure()?.errorText ?? "")?.[0];
  });
  try {
    const page = await context.newPage();
    page.setDefaultTimeout(60_000);
    const complaints: string[] = [];
    page.on("console", (message) => {
      // Missing files and a stopped server are for the view to report.
      const isForTheView =
        /^Failed to load resource: (the server responded|net::ERR_(CONN|INCOMP|EMPTY))/.test(message.text());
      if (["error", "warning"].includes(message.type()) && !isForTheView) complaints.push(message.text());
    });
    page.on("pageerror", (error) => void complaints.push(error.message));
    page.on("request", (request) => {
      if (!request.url().startsWith(url.split("/", 3).join("/")) && !/^(blob|data):/.test(request.url())) {
        complaints.push(`asks for ${request.url()}`);
      }
    });
    await page.goto(url + hash);
    await body({
      page,
      async text(expected) {
        await page.getByText(expected).first().waitFor();
        return page.innerText("body");
      },
      flaws: (...evidence) => flawsOf(page, evidence),
      async go(to) {
        // The served page has removed the token from its address. With it, the page would load again.
        await page.goto(new URL(to, page.url()).href);
      },
    });
    expect(complaints).toEqual([]);
  } catch (error) {
    throw dropped === undefined ? error : new Error(dropped, { cause: error });
  } finally {
    await context.close();
  }
}

async function withLiveServer(
  reader: StoreReader,
  files: PageFiles,
  use: (url: string, restart: (meanwhile: () => Promise<void>) => Promise<string>) => Promise<void>,
): Promise<void> {
  let server = await servePage(reader, { page: files });
  const restart = async (meanwhile: () => Promise<void>): Promise<string> => {
    const port = Number(new URL(server.url).port);
    await server.close();
    await meanwhile();
    server = await servePage(reader, { page: files, port });
    return server.url;
  };
  try {
    await use(server.url, restart);
  } finally {
    await server.close();
  }
}

async function withStaticServer(site: string, use: (url: string) => Promise<void>): Promise<void> {
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url!, "http://x");
    const path = join(site, decodeURIComponent(pathname === "/" ? "/index.html" : pathname));
    createReadStream(path)
      .on("error", () => response.writeHead(404).end())
      .pipe(response);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    await use(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}
