import { execFile } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const execute = promisify(execFile);
const repository: string = fileURLToPath(new URL("../..", import.meta.url)).replace(/\/$/, "");

interface PackageFile {
  readonly bin: { readonly zabcheck: string };
  readonly files: readonly string[];
  readonly dependencies: { readonly [name: string]: string };
  readonly peerDependencies: { readonly [name: string]: string };
}

/** Projects in which the package is installed. */
export interface Installed {
  /** A project with no other packages. */
  readonly folder: string;
  /** Its `node_modules/.bin/zabcheck`. */
  readonly zabcheck: string;
  /** The same command in a project that also has the optional packages. */
  readonly withOptional: string;
}

/** With `--mode built`, the tests run on `dist`, which then need not be built a second time. */
const isBuilt = process.env["MODE"] === "built";

/**
 * The package, installed into an empty project: `dist` with `--mode built`, and otherwise a build of the current
 * sources. The first test that calls this makes it, and all others use it until one of its files changes. It does
 * not change `dist`. Dependencies are links to this repository's packages. A package that is not declared cannot be
 * imported.
 */
export async function installed(): Promise<Installed> {
  const code = isBuilt ? ["dist"] : ["tsconfig.json", "tsconfig.build.json", ...moduleNames];
  const sources = ["package.json", ...code, ...assets()];
  const newest = Math.round(Math.max(...sources.map((path) => newestMs(join(repository, path)))));
  const prefix = `zabcheck-installed-${repository.replaceAll(/\W+/g, "-")}-`;
  const folder = join(tmpdir(), `${prefix}${newest}${isBuilt ? "-built" : ""}`);
  if (!existsSync(folder)) {
    await onlyOne(`${folder}.making`, folder, (draft) => install(draft));
    for (const name of readdirSync(tmpdir())) {
      const age = name.startsWith(prefix) ? newest - Number.parseInt(name.slice(prefix.length), 10) : 0;
      if (age > oldMs) rmSync(join(tmpdir(), name), { recursive: true, force: true });
    }
  }
  const command = (project: string): string => join(folder, project, "node_modules", ".bin", "zabcheck");
  return { folder: join(folder, "plain"), zabcheck: command("plain"), withOptional: command("optional") };
}

const moduleNames = ["model", "checkers", "clusters", "results", "harness"];

/** The files in the package besides `dist`. */
function assets(): readonly string[] {
  const { files } = readPackage();
  return files.filter((path) => !path.startsWith("!") && !path.includes("*") && path !== "dist");
}

function readPackage(): PackageFile {
  return JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as PackageFile;
}

/** Tests that began before a source changed may still use an older installation. */
const oldMs = 3_600_000;
const makingMsMax = 300_000;

/** Creates a folder once, even if many test files ask for it at the same time. */
async function onlyOne(draft: string, folder: string, make: (draft: string) => Promise<void>): Promise<void> {
  const deadline = Date.now() + makingMsMax;
  while (!existsSync(folder)) {
    try {
      mkdirSync(draft);
    } catch {
      // Another test file is creating it. If that one was killed, it never finishes.
      if (Date.now() > deadline) rmSync(draft, { recursive: true, force: true });
      await sleep(200);
      continue;
    }
    try {
      await make(draft);
      renameSync(draft, folder);
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
}

/** Does what `npm pack` and `npm install` do, without the registry. */
async function install(folder: string): Promise<void> {
  const source = join(folder, "source");
  mkdirSync(source);
  if (isBuilt) cpSync(join(repository, "dist"), join(source, "dist"), { recursive: true });
  else await buildInto(source);
  // `npm pack` picks from the two folders with the patterns in package.json.
  for (const path of ["package.json", join("results", "schemas"), "model", ...assets()]) {
    cpSync(join(repository, path), join(source, path), { recursive: true });
  }
  await execute("npm", ["pack", "--ignore-scripts", "--silent", "--pack-destination", folder], {
    cwd: source,
  });
  rmSync(source, { recursive: true });
  const tarball = join(folder, readdirSync(folder).find((name) => name.endsWith(".tgz")) ?? "");
  const { dependencies, peerDependencies } = readPackage();
  await makeProject(join(folder, "plain"), tarball, Object.keys(dependencies));
  const all = Object.keys({ ...dependencies, ...peerDependencies });
  await makeProject(join(folder, "optional"), tarball, all);
}

/** `npm run build`, without the bundle. */
async function buildInto(source: string): Promise<void> {
  const tsc = join(repository, "node_modules", ".bin", "tsc");
  await execute(tsc, ["-p", "tsconfig.build.json", "--outDir", join(source, "dist")], {
    cwd: repository,
  });
  await execute(process.execPath, [join("dist", "harness", "leave-out-main.js")], { cwd: source });
  const vite = join(repository, "node_modules", ".bin", "vite");
  await execute(vite, ["build", "results/page", "--outDir", join(source, "dist", "page")], {
    cwd: repository,
  });
}

async function makeProject(folder: string, tarball: string, packages: readonly string[]): Promise<void> {
  const modules = join(folder, "node_modules");
  const home = join(modules, "zabcheck");
  mkdirSync(join(modules, ".bin"), { recursive: true });
  mkdirSync(home);
  await execute("tar", ["-xzf", tarball, "--strip-components=1", "-C", home]);
  for (const name of packages) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(join(repository, "node_modules", name), join(modules, name));
  }
  const { bin } = readPackage();
  chmodSync(join(home, bin.zabcheck), 0o755);
  symlinkSync(join("..", "zabcheck", bin.zabcheck), join(modules, ".bin", "zabcheck"));
}

function newestMs(path: string): number {
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  return readdirSync(path)
    .filter((name) => !/^testing$|\.test\.ts$|\.schema\.json$/.test(name))
    .reduce((newest, name) => Math.max(newest, newestMs(join(path, name))), 0);
}

/** The command line that starts the installed command, with the optional packages. */
export async function installedCommand(): Promise<readonly string[]> {
  return [(await installed()).withOptional];
}
