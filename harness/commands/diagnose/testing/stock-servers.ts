import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { includesChange } from "../../../../model/index.ts";
import { resolveClassPath } from "../../../../clusters/testing/index.ts";
import { copyJars } from "../../../../clusters/index.ts";

/** From the project's root, because benchmarks run a compiled copy of this file. */
const program = "harness/commands/diagnose/testing/StockServers.java";

/** Runs a command of StockServers.java on each folder, and returns the responses. */
export type StockServers = (
  command: "write" | "start" | "load" | "purge",
  folders: readonly string[],
  jvmOptions?: readonly string[],
) => Promise<readonly string[]>;

/** Puts the jars of a release into a new folder. Its servers take a snapshot every 10 to 20 transactions. */
export async function stockServers(release: string, jars: string): Promise<StockServers> {
  mkdirSync(jars);
  await resolveClassPath(release, jars, () => undefined, copyJars);
  writeFileSync(join(jars, "logback.xml"), '<configuration><root level="OFF"/></configuration>');
  const classPath = ["-cp", `${jars}:${jars}/lib/*`];
  await promisify(execFile)("javac", [...classPath, "-proc:none", "-d", jars, program]);
  const usual = ["snapCount=20", "preAllocSize=8", "admin.enableServer=false", "sasl.client=false"].map(
    (each) => `-Dzookeeper.${each}`,
  );
  return async (command, folders, jvmOptions = []) => {
    const { stdout } = await promisify(execFile)(
      "java",
      [
        ...[...classPath, "-XX:TieredStopAtLevel=1"],
        ...usual,
        ...jvmOptions,
        ...["StockServers", command, ...folders],
      ],
      { maxBuffer: 2 ** 28, timeout: 600_000 },
    );
    return [...stdout.matchAll(/^answer (.*)$/gm)].map((match) => match[1]!);
  };
}

/** What zkEnv.sh and zkServer.sh do with the files of flags. Maven's artifacts do not have these scripts. */
const launcher = `
for file in zookeeper-env.sh java.env; do [ -f $file ] && . ./$file; done
[ "$HAS_HEAP" ] && SERVER_JVMFLAGS="-Xmx\${ZK_SERVER_HEAP:-1000}m $SERVER_JVMFLAGS"
exec java $SERVER_JVMFLAGS $JVMFLAGS "$@"`;

/**
 * Starts the server in a folder from its zoo.cfg and its flags, in a JVM of its own. Returns "started", or else
 * what it has printed. `jars` must be those of `stockServers`. It resolves only the names in the file `hosts`.
 */
export async function runStockServer(
  release: string,
  jars: string,
  folder: string,
  hosts: string,
): Promise<string> {
  const java = [
    ...["-cp", `${jars}/lib/*:${jars}`, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"],
    ...[`-Djdk.net.hosts.file=${hosts}`, "StockServers", "run", "zoo.cfg"],
  ];
  const env = { PATH: process.env["PATH"], HAS_HEAP: includesChange(release, ["3.5.0"]) ? "yes" : "" };
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  execFile(
    "bash",
    ["-c", launcher, "bash", ...java],
    { cwd: folder, env, timeout: 120_000 },
    (error, out, errors) => {
      if (error?.killed === true) reject(error);
      else resolve(/^answer started$/m.test(out) ? "started" : `exit ${error?.code ?? 0}: ${errors}${out}`);
    },
  );
  return promise;
}

export function disksOf(ensemble: string): readonly string[] {
  return [1, 2, 3].map((id) => join(ensemble, `zk${id}`));
}

/** Makes three data directories that have only their myid and zoo.cfg. */
export function emptyEnsemble(ensemble: string): string {
  disksOf(ensemble).forEach((disk, at) => {
    mkdirSync(disk, { recursive: true });
    writeFileSync(join(disk, "myid"), `${at + 1}\n`);
    // The servers get the same members with free ports.
    const members = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888\n`).join("");
    writeFileSync(
      join(disk, "zoo.cfg"),
      `dataDir=/data\nclientPort=2181\ninitLimit=20\nsyncLimit=20\n${members}`,
    );
  });
  return ensemble;
}

/** The numbers choose among the files and their bytes. */
export interface FileDamage {
  readonly kind: "cut" | "flip" | "zero" | "delete" | "swap" | "empty";
  readonly file: number;
  readonly other: number;
  readonly at: number;
  readonly bit: number;
}

export const damages: fc.Arbitrary<readonly FileDamage[]> = fc.array(
  fc.record({
    kind: fc.constantFrom("cut", "flip", "flip", "zero", "delete", "swap", "empty"),
    ...{ file: fc.nat(), other: fc.nat(), at: fc.nat(), bit: fc.nat(7) },
  }),
  { minLength: 1, maxLength: 4 },
);

/** Damages one file of a data directory, and says how. */
export function damage(disk: string, { kind, file, other, at, bit }: FileDamage): string {
  const names = [
    ...readdirSync(join(disk, "version-2"))
      .toSorted()
      .map((name) => join("version-2", name)),
    ...(existsSync(join(disk, "myid")) ? ["myid"] : []),
  ];
  const [name, second] = [names[file % names.length]!, names[other % names.length]!];
  const path = join(disk, name);
  const bytes = readFileSync(path);
  // Most of a log is padding.
  const offset = at % (bytes.findLastIndex((byte) => byte !== 0) + 16);
  if (kind === "delete") rmSync(path);
  else if (kind === "swap") {
    writeFileSync(path, readFileSync(join(disk, second)));
    writeFileSync(join(disk, second), bytes);
  } else if (kind === "cut" || kind === "empty")
    writeFileSync(path, bytes.subarray(0, kind === "cut" ? offset : 0));
  else if (offset < bytes.length) {
    if (kind === "flip") bytes[offset]! ^= 1 << bit;
    else bytes.fill(0, offset, Math.min(bytes.length, offset + (4 << bit)));
    writeFileSync(path, bytes);
  }
  return `${kind} ${name} ${kind === "swap" ? second : `at ${offset} (${bit})`}`;
}
