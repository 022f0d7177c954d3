import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { execFileSync, spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { InputError, defaultRelease, serverDefects } from "../../model/index.ts";
import { copyJarsLocally } from "../builds/maven.ts";
import { formatRule } from "../builds/byteman.ts";
import type { PatchRules } from "../builds/patches.ts";
import { prepareBuild } from "./build.ts";
import { jarsOfRelease } from "../builds/jars.ts";
import { makeScratch } from "../host-tools/scratch.ts";
import { stranger } from "../testing/other-user.ts";

const scratch = mkdtempSync(join(tmpdir(), "peers-build-"));
const progress = (): void => {};
const quorum = "org.apache.zookeeper.server.quorum";
const defect = serverDefects.find(({ since, fixedIn }) => since === undefined && fixedIn.length === 0)!;

function patchAt(name: string, className: string, method: string, location = "AT ENTRY"): PatchRules {
  const rule = { name, className: `${quorum}.${className}`, method, location };
  return { name, defect, rules: formatRule({ ...rule, condition: "true", actions: ['traceln("here")'] }) };
}

/** The default release, in which `Learner.registerWithLeader` has another name. */
async function buildWithRenamedMethod(): Promise<string> {
  const folder = join(scratch, "build");
  mkdirSync(folder);
  for (const jar of await jarsOfRelease(defaultRelease, copyJarsLocally, progress))
    copyFileSync(jar, join(folder, basename(jar)));
  const jar = join(folder, `zookeeper-${defaultRelease}.jar`);
  const file = `${quorum.replaceAll(".", "/")}/Learner.class`;
  execFileSync("jar", ["xf", jar, file], { cwd: scratch });
  const bytes = readFileSync(join(scratch, file), "latin1");
  writeFileSync(join(scratch, file), bytes.replace("registerWithLeader", "registerWithMaster"), "latin1");
  execFileSync("jar", ["uf", jar, file], { cwd: scratch });
  return folder;
}

beforeEach(() => void vi.stubEnv("DOCKER_HOST", `unix://${scratch}/no-engine.sock`));
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rmSync(scratch, { recursive: true }));

describe("a build without Docker", () => {
  it("gets the patches of its defects whose class, method and location exist", async () => {
    const fixed = serverDefects.find(({ fixedIn }) => fixedIn.includes("3.9.4"))!;
    const patches = [
      patchAt("fits", "Leader", "lead"),
      { ...patchAt("fixed", "Leader", "shutdown"), defect: fixed },
      patchAt("no class", "Chief", "lead"),
      patchAt("no method", "Leader", "reign"),
      patchAt("no location", "Leader", "lead", "AT INVOKE reign"),
    ];
    const build = await prepareBuild({ patches, progress });
    expect(build).toMatchObject({ version: defaultRelease, isStock: true, patches: [patches[0]] });
    expect(build.unfit).toEqual(
      patches.slice(2).map(({ name }) => ({ name, reason: expect.stringContaining(`"${name}"`) as string })),
    );
    const machine = await build.open([]);
    await machine.close();
    expect(machine.classPath).toContain("netty");
    expect(machine.classPath).not.toContain("jline");
  });

  it("is driven by rules that fit the default release", async () => {
    expect((await prepareBuild({ patches: [], progress })).misfit).toBeUndefined();
  });

  it("names a driving rule that does not fit, and gets no patch that could hide its change", async () => {
    const patches = [
      patchAt("elsewhere", "Leader", "lead"),
      patchAt("hides", "Learner", "registerWithMaster"),
    ];
    const build = await prepareBuild({ distribution: await buildWithRenamedMethod(), patches, progress });
    expect(build).toMatchObject({ isStock: false, patches: [patches[0]] });
    expect(build.unfit).toEqual([
      { name: "hides", reason: expect.stringMatching(/could hide .*Learner\.registerWithMaster/) as string },
    ]);
    expect(build.misfit).toContain(`"remember a learner's socket"`);
  });

  it("removes the scratch folders of killed runs, and no others", async () => {
    const temporary = mkdtempSync(join(scratch, "tmp-"));
    vi.stubEnv("TMPDIR", temporary);
    const program = `import { makeScratch } from "${new URL("../host-tools/scratch.ts", import.meta.url).href}";
      console.log(["peers", "classes", "run"].map(makeScratch).join("\\n"));
      process.kill(process.pid, "SIGKILL");`;
    const { stdout } = spawnSync(process.execPath, ["--input-type=module", "-e", program], {
      encoding: "utf8",
    });
    const [peers, classes, journal] = stdout.trim().split("\n") as [string, string, string];
    const ofOtherUser = join(temporary, `zabcheck-${stranger}`, basename(peers));
    cpSync(peers, ofOtherUser, { recursive: true });
    const folders = [peers, classes, journal, ofOtherUser, makeScratch("peers")];
    expect(folders.every((folder) => existsSync(folder))).toBe(true);
    await prepareBuild({ patches: [], progress });
    expect(folders.filter((folder) => !existsSync(folder))).toEqual([peers, classes]);
  });

  it("refuses a release before 3.5", async () => {
    await expect(prepareBuild({ release: "3.4.14", patches: [], progress })).rejects.toThrow(InputError);
  });

  it("says that it lacks Java, or Maven", async () => {
    const java = execFileSync("sh", ["-c", "command -v java"], { encoding: "utf8" }).trim();
    const bin = mkdtempSync(join(scratch, "bin-"));
    vi.stubEnv("PATH", bin).stubEnv("XDG_CACHE_HOME", scratch);
    await expect(prepareBuild({ patches: [], progress })).rejects.toThrow("needs Java or Docker");
    symlinkSync(java, join(bin, "java"));
    await expect(prepareBuild({ patches: [], progress })).rejects.toThrow("needs Maven or Docker");
  });
});
