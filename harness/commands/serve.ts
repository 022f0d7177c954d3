import { spawn } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Command } from "commander";
import { InputError } from "../../model/errors.ts";
import { isFromThisUser, livenessOf, ownerSchema } from "../../clusters/index.ts";
import type { Json } from "../../model/index.ts";
import { findRun, renderRun } from "../../results/index.ts";
import { nightlyFiles } from "../../results/nightly/index.ts";
import {
  type PageServer,
  StoreReader,
  hrefOfEntry,
  readPageFiles,
  servePage,
  writeSite,
} from "../../results/site/index.ts";
import { integerBetween, resultsOption, print } from "../io/terminal/command-line.ts";
import { GivenOptions } from "../io/terminal/given-options.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { OutputOption } from "../io/terminal/output-option.ts";
import { unusablePort } from "../io/terminal/ports.ts";
import { version } from "../io/terminal/version.ts";

/** The options of `zabcheck serve`. */
interface ServeFlags {
  readonly results: string;
  readonly port: number;
  readonly static?: string;
  readonly report?: boolean;
  readonly open?: boolean;
}

/** `zabcheck serve`: shows every run, exploration and nightly run in the browser. */
export function defineServe(command: Command): void {
  command
    .argument(
      "[run]",
      "latest, or the directory of a run, an exploration or a nightly run: the page to begin with",
    )
    .option(
      "--report",
      "regenerate the report.html of that run (by default the latest), print its path, and end",
    )
    .option("--open", "open the page in the browser")
    .addOption(resultsOption())
    .option(
      "--port <number>",
      "port on the loopback interface; 0 takes a free one",
      integerBetween(0, 65_535),
      4182,
    )
    .addOption(
      new OutputOption(
        "--static",
        "site",
        "write the page and the results as files for any web server, and end",
      ),
    )
    .addHelpText(
      "after",
      "\nThe server answers only on this machine, to those who have the secret token in the printed\naddress. It never writes.",
    )
    .action(serveCommand);
}

/** Serves the results until the user stops it, or writes them as files. */
async function serveCommand(run: string | undefined, flags: ServeFlags, command: Command): Promise<void> {
  const given = new GivenOptions(command);
  if (flags.report === true) given.refuse(["--port", "--static"], "--report");
  if (flags.static !== undefined) given.refuse(["--port"], "--static");
  if (flags.static !== undefined && run !== undefined)
    throw new InputError(
      `--static does not apply to one run, such as ${run}`,
      "use --report, or leave the run out",
    );

  const show = (place: string): void => {
    print(place);
    if (flags.open === true) openInBrowser(place);
  };
  if (flags.report === true) return show(await renderRun(findRun(run ?? "latest", flags.results)));

  const directory = run === undefined ? undefined : findEntry(run, flags.results);
  // A run lies at RESULTS/WORKLOAD/RUN. It is served from its own RESULTS, which need not be `--results`.
  const results = directory === undefined ? flags.results : dirname(dirname(directory));
  const reader = new StoreReader(results, version(), isAlive);
  const page = readPageFiles();
  if (flags.static !== undefined) {
    writeSite(reader, flags.static, page);
    return show(`${flags.static}/index.html`);
  }

  let server: PageServer;
  try {
    server = await servePage(reader, { port: flags.port, page });
  } catch (error) {
    throw unusablePort(flags.port, "--port", error);
  }
  const entry = directory === undefined ? undefined : reader.listing(relative(results, directory))?.entry;
  const view = entry === undefined ? "" : hrefOfEntry(entry);
  print(`${server.url}${view}`);
  // Every user can read the arguments of a browser, so they must not have the token.
  if (flags.open === true) openInBrowser(`${server.ticketUrl(isFromThisUser)}${view}`);
  await waitForInterruption();
  await server.close();
}

/** Like `findRun`, but it also finds a nightly run by its path. */
function findEntry(name: string, results: string): string {
  const nightlyRun = [name, join(results, name)].find((path) =>
    existsSync(join(path, nightlyFiles.nightlyRun)),
  );
  return nightlyRun === undefined ? findRun(name, results) : realpathSync(nightlyRun);
}

function waitForInterruption(): Promise<void> {
  const untilAborted = (signal: AbortSignal): Promise<void> =>
    new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
  const printNothing = (): void => {};
  return withInterruption(untilAborted, printNothing);
}

/** Whether the process that writes a run still exists; undefined if that cannot be known. */
function isAlive(writer: Json): boolean | undefined {
  const owner = ownerSchema.safeParse(writer);
  const liveness = owner.success ? livenessOf(owner.data) : "unknown";
  return liveness === "unknown" ? undefined : liveness === "alive";
}

function openInBrowser(place: string): void {
  const opener = process.platform === "darwin" ? "open" : "xdg-open";
  const child = spawn(opener, [place], { detached: true, stdio: "ignore" });
  child.on("error", () =>
    process.stderr.write(`zabcheck: no browser could be started (${opener} is missing)\n`),
  );
  child.unref();
}
