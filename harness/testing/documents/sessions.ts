import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { type Child, startProcess } from "../../../results/testing/index.ts";
import { columnsMax } from "../../io/terminal/summary.ts";
import { installed } from "../index.ts";

/*
 * A block of the language `console` in a document is a session: commands after "$ ", each followed by its
 * output. Tests execute the commands, and `vitest -u` writes their output into the document. To get new
 * output, replace the old by "…".
 *
 *   console         the words of the output must stay the same; its numbers may change
 *   console varies  the command runs in real time, so only its verdict must stay the same
 *   console large   the same, but it needs Docker or minutes, and runs only in `npm run test:release`
 *
 * A command without output below it must only succeed. One that ends with "&" runs until the document ends. A
 * picture from docs/pictures shows the report that was last printed above it; ZABCHECK_PICTURES=1 takes it
 * again.
 */

export const repository: string = resolve(import.meta.dirname, "../../..");

/** The documents that have sessions. */
export const guides: readonly string[] = [
  "docs/reports.md",
  ...["nightly", "ensemble", "election", "lock", "system", "zab"].map((name) => `docs/guides/${name}.md`),
];

const parts = /^```console ?(\w*)\n([^]*?)^```$|^!\[.*\]\(((?:\.\.\/)?pictures\/.*)\)$/gm;

/** Follows a document in a new project, and compares it with what its commands print. */
export async function follow(document: string, size: "usual" | "large"): Promise<void> {
  const path = join(repository, document);
  const text = readFileSync(path, "utf8");
  const shell = await Shell.open();
  let [followed, end] = ["", 0];
  try {
    for (const { 0: whole, 1: kind, 2: session, 3: picture, index } of text.matchAll(parts)) {
      if (picture !== undefined && size === "usual")
        await takePicture(shell.report, resolve(dirname(path), picture));
      if (session === undefined || (kind === "large") !== (size === "large")) continue;
      followed += text.slice(end, index + whole.indexOf("\n") + 1);
      for (const [, command = "", shown = ""] of session.matchAll(/^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm)) {
        const printed = await shell.run(command);
        // The numbers in an example's file are not measurements.
        const essence = command.startsWith("cat examples/") ? String : kind === "" ? wordsOf : verdictOf;
        followed += `$ ${command}\n${shown === "" || essence(shown) === essence(printed) ? shown : printed}`;
      }
      end = index + whole.length - "```".length;
    }
  } finally {
    await shell.close();
  }
  await expect(followed + text.slice(end)).toMatchFileSnapshot(path);
}

function wordsOf(output: string): string {
  return output.replaceAll(/\d[\d,.]*/g, "0").replaceAll(/\s+/g, " ");
}

/** The verdict that a command must repeat, with its colon. */
export function verdictOf(output: string): string | undefined {
  // Stock servers may hit a known defect with any seed, and the nightly run still passes.
  if (/^known-defect: nightly docker:/m.test(output)) return "holds:";
  return /^(?:holds|violated|known-defect|unknown):/m.exec(output)?.[0];
}

/**
 * A folder that looks like a clone after the first lines of a guide: it has the examples, and the command
 * `zabcheck`.
 */
class Shell {
  /** The page that a command has named last. */
  report: string | undefined;
  readonly #folder = mkdtempSync(join(tmpdir(), "zabcheck-guide-"));
  readonly #background: Child[] = [];

  static async open(): Promise<Shell> {
    const shell = new Shell();
    const modules = join(shell.#folder, "node_modules");
    cpSync(join(repository, "examples"), join(shell.#folder, "examples"), { recursive: true });
    mkdirSync(modules);
    symlinkSync((await installed()).zabcheck, join(modules, "zabcheck"));
    symlinkSync(
      join(repository, "node_modules/node-zookeeper-client"),
      join(modules, "node-zookeeper-client"),
    );
    return shell;
  }

  /** Resolves to the standard output. */
  async run(command: string): Promise<string> {
    const line = command.replace(/^(.*) &$/, "exec $1");
    const child = startProcess("sh", ["-c", `PATH="$PWD/node_modules:$PATH"; ${line}`], this.#folder);
    if (command.endsWith("&")) {
      this.#background.push(child);
      const first = await Promise.race([once(child.process.stdout!, "data"), child.ended]);
      expect(first, command).not.toHaveProperty("code");
      return "";
    }
    const { code, stdout, stderr } = await child.ended;
    expect(code, `${command}\n${stderr}`).toBeLessThanOrEqual(3);
    const [, page] = /^(?:report|open): +(.*)$/m.exec(stdout) ?? [];
    if (page !== undefined) {
      this.report = join(this.#folder, /^cd (\S+) &&/.exec(command)?.[1] ?? "", page);
      expect(existsSync(this.report), page).toBe(true);
      expectOneScreen(stdout);
    }
    return stdout;
  }

  async close(): Promise<void> {
    for (const child of this.#background) child.process.kill();
    await Promise.all(this.#background.map(({ ended }) => ended));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** A summary aims at 15 lines. */
const linesMax = 20;
/** Stock servers hit known defects by chance. Such a night has a longer verdict and a longer next command. */
const defectLinesMax = 24;

function expectOneScreen(output: string): void {
  const lines = output.trimEnd().split("\n");
  expect(lines.filter(({ length }) => length > columnsMax)).toEqual([]);
  // A counterexample shows all its steps, and a list to paste has all its entries.
  const others = lines
    .join("\n")
    .replaceAll(/^( +)\d+\. .*\n(?:\1 {3,}\S.*\n)*/gm, "")
    .replaceAll(/^ +\{"incident".*\n.*\}[,\]]\n/gm, "")
    .replaceAll(/^(?:DEFECT|unknown) +\S+, \S+ on zookeeper .*\n(?: {10}.*\n)*/gm, "")
    .split("\n");
  const hasDefect = /^known-defect: nightly docker:/m.test(output);
  expect(others.length, output).toBeLessThanOrEqual(hasDefect ? defectLinesMax : linesMax);
}

async function takePicture(report: string | undefined, path: string): Promise<void> {
  expect(report, `no report was printed above ${path}`).toBeDefined();
  if (process.env["ZABCHECK_PICTURES"] === undefined) return;
  const { chromium } = await import("playwright-core");
  const browser = await chromium.launch({
    executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium-headless-shell",
  });
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto(pathToFileURL(report!).href, { waitUntil: "networkidle" });
    page.setDefaultTimeout(120_000);
    await page.locator("h1").waitFor();
    await page
      .getByText(/^(?:Loading|Reading the)/)
      .filter({ visible: true })
      .first()
      .waitFor({ state: "hidden" });
    // The servers' roles are read in the background.
    await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
    await page.evaluate("new Promise((drawn) => requestAnimationFrame(() => requestIdleCallback(drawn)))");
    // A short page is cut off below its last card.
    const bottom =
      "Math.max(...[...document.querySelectorAll('main *')].map((each) => each.children.length === 0 ? each.getBoundingClientRect().bottom : 0))";
    const height = Math.min(900, Number(await page.evaluate(bottom)) + 60);
    await page.screenshot({ path, clip: { x: 0, y: 0, width: 1440, height }, animations: "disabled" });
  } finally {
    await browser.close();
  }
}
