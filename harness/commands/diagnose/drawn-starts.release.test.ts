import {
  appendFileSync,
  cpSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { Random } from "../../../model/index.ts";
import { testSeed } from "../../../model/testing/index.ts";
import { type Diagnosis, diagnose } from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import { main } from "../../main.ts";
import { type DrawnFiles, drawConfiguration, hostsFile } from "./testing/drawn-configurations.ts";
import {
  type StockServers,
  damage,
  damages,
  disksOf,
  emptyEnsemble,
  runStockServer,
  stockServers,
} from "./testing/stock-servers.ts";

/* Real starts are the oracle of `predictStart`, for drawn file names, damage and configurations. */

const root = mkdtempSync(join(tmpdir(), "zabcheck-drawn-starts-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** A JVM reads most settings only once, so each set of them gets its own. */
const disksPerJvm = 25;
const jvmsPerRelease = Number(process.env["ZABCHECK_DISKS"] ?? 250) / disksPerJvm;

const sometimes = (...values: readonly string[]): fc.Arbitrary<string | undefined> =>
  fc.constantFrom(undefined, undefined, ...values);

const settings = fc.record({
  lines: fc.tuple(
    sometimes("digest.enabled=false"),
    sometimes("serializeLastProcessedZxid.enabled=false"),
    sometimes("snapshot.trust.empty=true", "snapshot.trust.empty=TRUE"),
    sometimes("closeSessionTxn.enabled=false", "jute.maxbuffer=100", "snapshot.compression.method=snappy"),
  ),
  flags: fc.tuple(
    sometimes("-Djute.maxbuffer=1024", "-Djute.maxbuffer=0x800"),
    sometimes("-Dzookeeper.digest.enabled=false", "-Dzookeeper.digest.enabled=true"),
  ),
});

const renaming = fc.record({
  file: fc.nat(),
  ending: fc.constantFrom(".bak", ".corrupt", ".tmp", ".gz", ".1", "~", "_old"),
  keepsOriginal: fc.boolean(),
});
const disk = fc.record({
  source: fc.nat(),
  damages: fc.oneof(
    fc.constant([]),
    damages.map((list) => list.slice(0, 2)),
  ),
  renamings: fc.array(renaming, { maxLength: 2 }),
  losesSnapshots: fc.nat(7).map((number) => number === 0),
});
type Drawn<Of> = Of extends fc.Arbitrary<infer Value> ? Value : never;

/** The flags of the servers that write the disks. */
const writers = [
  ["-DlongBytes=3000"],
  ["-Dzookeeper.digest.enabled=false"],
  ["-Dzookeeper.serializeLastProcessedZxid.enabled=false", "-Dzookeeper.snapshot.compression.method=gz"],
];

function rename(folder: string, { file, ending, keepsOriginal }: Drawn<typeof renaming>): string {
  const names = readdirSync(folder).toSorted();
  const name = names[file % names.length]!;
  const bytes = readFileSync(join(folder, name));
  writeFileSync(join(folder, name + ending), ending === ".gz" ? gzipSync(bytes) : bytes);
  if (!keepsOriginal) rmSync(join(folder, name));
  return `${keepsOriginal ? "copy" : "rename"} ${name} to ${ending}`;
}

/** Changes a copy of a sound disk, and says how. */
function alter(copy: string, drawn: Drawn<typeof disk>, { lines, flags }: Drawn<typeof settings>): string {
  const folder = join(copy, "version-2");
  appendFileSync(join(copy, "zoo.cfg"), lines.join("\n"));
  writeFileSync(join(copy, "java.env"), `SERVER_JVMFLAGS="${flags.join(" ")}"\n`);
  if (drawn.losesSnapshots)
    for (const name of readdirSync(folder)) if (name.startsWith("snapshot.")) rmSync(join(folder, name));
  return [
    ...lines,
    ...flags,
    drawn.losesSnapshots && "no snapshots",
    ...drawn.damages.map((each) => damage(copy, each)),
    ...drawn.renamings.map((each) => rename(folder, each)),
  ]
    .filter(Boolean)
    .join(", ");
}

/** Only the myid of the `other` disk shows that this one's is missing, and was not just left out. */
function predict(copy: string, other: string, release: string): string {
  const servers = readServerDisks([copy, other]).map((each) => ({ name: each.name, disk: each }));
  const { starts, lastZxid } = diagnose(servers, { release }).overview.find(
    ({ name }) => name === basename(copy),
  )!;
  return String(starts === "yes" ? lastZxid : starts);
}

async function writeDisks(stock: StockServers, release: string): Promise<readonly string[]> {
  const disks: string[] = [];
  for (const [at, flags] of writers.entries()) {
    const ensemble = emptyEnsemble(join(root, `sound-${release}-${at}`));
    expect(await stock("write", [ensemble, ensemble], flags)).toEqual(["written", "written"]);
    disks.push(...disksOf(ensemble));
  }
  return disks;
}

test.each(["3.4.10", "3.10.0"])(
  "a stock %s starts as predicted, or the prediction is unknown in fewer than one of ten",
  async (release) => {
    const stock = await stockServers(release, join(root, `jars-${release}`));
    const sound = await writeDisks(stock, release);
    const jvm = fc.tuple(settings, fc.array(disk, { minLength: disksPerJvm, maxLength: disksPerJvm }));
    const found: { how: string; predicted: string; real: string }[] = [];
    for (const [set, disks] of await fc.sample(fc.noBias(jvm), { numRuns: jvmsPerRelease, seed: testSeed })) {
      const cases = disks.map((drawn) => {
        const at = drawn.source % sound.length;
        const copy = mkdtempSync(join(root, "copy-"));
        cpSync(sound[at]!, copy, { recursive: true });
        const how = `${writers[Math.floor(at / 3)]!.join(" ")} wrote it; ${alter(copy, drawn, set)}`;
        return { copy, how, predicted: predict(copy, sound[(at + 1) % 3]!, release) };
      });
      const flags = set.flags.filter((flag) => flag !== undefined);
      const real = await stock(
        "start",
        cases.map(({ copy }) => copy),
        flags,
      );
      found.push(...cases.map((each, at) => ({ ...each, real: real[at]! })));
    }
    const countOf = (answer: string): number => found.filter(({ predicted }) => predicted === answer).length;
    console.log(
      `${release}: ${found.length} starts, ${countOf("no")} refused, ${countOf("unknown")} unknown`,
    );
    const known = found.filter(({ predicted }) => predicted !== "unknown");
    expect(known.filter(({ predicted, real }) => predicted !== real.split(/[ :]/)[0])).toEqual([]);
    expect(countOf("unknown")).toBeLessThan(found.length / 10);
    expect(Math.min(countOf("no"), known.length - countOf("no"))).toBeGreaterThan(found.length / 10);
  },
  600_000,
);

const startsPerRelease = Number(process.env["ZABCHECK_STARTS"] ?? 300);
const releases = process.env["ZABCHECK_RELEASES"]?.split(",") ?? ["3.4.10", "3.10.0"];

interface Diagnosed {
  readonly code: number;
  readonly summary: string;
  /** The verdict of the check `starts`. */
  readonly starts: string;
  /** Such a server is reported too, although it starts. */
  readonly isStandalone: boolean;
}

async function runDiagnose(folders: readonly string[], release: string): Promise<Diagnosed> {
  let output = "";
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  vi.spyOn(process.stdout, "write").mockImplementation((text) => ((output += String(text)), true));
  try {
    const code = await main(["diagnose", ...folders, "--release", release, "--json"]);
    const { summary, checks } = JSON.parse(output) as Pick<Diagnosis, "summary" | "checks">;
    const findings = checks.flatMap((check) => check.findings ?? []);
    return {
      code,
      summary,
      starts: checks.find(({ name }) => name === "starts")!.verdict,
      isStandalone: findings.some(({ kind }) => kind === "standalone-server"),
    };
  } finally {
    vi.restoreAllMocks();
    process.exitCode = 0;
  }
}

function serverWith(sound: string, files: DrawnFiles): string {
  const folder = join(mkdtempSync(join(root, "configured-")), "zk1");
  cpSync(sound, join(folder, "data"), { recursive: true, filter: (path) => basename(path) !== "zoo.cfg" });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

test.each(releases)(
  "diagnose passes no configuration that a stock %s refuses, and refuses none with which it starts",
  async (release) => {
    const jars = join(root, `jars-of-configured-${release}`);
    const stock = await stockServers(release, jars);
    const ensemble = emptyEnsemble(join(root, `configured-${release}`));
    expect(await stock("write", [ensemble])).toEqual(["written"]);
    const [sound, ...others] = disksOf(ensemble);
    // Their members would differ from the drawn ones, which is a finding of its own.
    for (const other of others) rmSync(join(other, "zoo.cfg"));
    const hosts = join(root, "hosts");
    writeFileSync(hosts, hostsFile);

    const random = new Random(testSeed);
    const found: (Diagnosed & { how: string; real: string })[] = [];
    const refusals = (): number => found.filter(({ real }) => real !== "started").length;
    while (found.length < startsPerRelease) {
      // Only the server knows which mistakes matter, so its refusals so far decide whether to make another.
      const { files, how } = drawConfiguration(random, release, refusals() * 2 <= found.length);
      const folder = serverWith(sound!, files);
      // The start changes the files, so it comes second.
      const diagnosed = await runDiagnose([folder, ...others], release);
      found.push({ how, ...diagnosed, real: await runStockServer(release, jars, folder, hosts) });
      rmSync(folder, { recursive: true });
    }

    const valid = found.filter(({ real }) => real === "started");
    const invalid = found.filter(({ real }) => real !== "started");
    const unknownIn = (cases: typeof found): typeof found =>
      cases.filter(({ starts }) => starts === "unknown");
    const passing = valid.filter(({ code }) => code === 0);
    console.log(
      `${release}: ${valid.length} valid (${passing.length} with exit 0, ${unknownIn(valid).length} unknown),`,
      `${invalid.length} invalid (${unknownIn(invalid).length} unknown)`,
      ...unknownIn(found).map(({ real, summary }) => `\n  ${real.split(":")[0]}: ${summary}`),
    );
    expect.soft(invalid.filter(({ code, starts }) => code === 0 || starts === "holds")).toEqual([]);
    expect.soft(valid.filter(({ starts }) => starts === "violated")).toEqual([]);
    expect
      .soft(valid.filter((each) => each.starts === "holds" && !each.isStandalone && each.code !== 0))
      .toEqual([]);
    expect(passing.length).toBeGreaterThan(valid.length / 2);
    for (const cases of [valid, invalid]) {
      expect(cases.length).toBeGreaterThan(startsPerRelease * 0.45);
      expect(unknownIn(cases).length).toBeLessThan(cases.length * 0.15);
    }
  },
);
