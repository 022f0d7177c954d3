import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { describe, expect, test } from "vitest";
import { packagePath } from "../../../clusters/index.ts";
import { launchOnce } from "./launch.ts";

/** A member of the group, a child in a session of its own and without our variables, and a daemon. */
const family = `sleep 600 & a=$!; env -i setsid sleep 600 & b=$!; c=$(setsid sh -c 'sleep 600 >&- & echo $!'); echo $a $b $c; wait`;

function statesOf(ids: readonly string[]): string {
  const stateOf = (id: string) => {
    try {
      return /\) ([ST])/.exec(readFileSync(`/proc/${id}/stat`, "utf8"))?.[1] ?? "-";
    } catch {
      return "-";
    }
  };
  return ids.map(stateOf).join("");
}

async function idsIn(output: NodeJS.ReadableStream): Promise<readonly string[]> {
  const [line] = await once(createInterface(output), "line");
  return String(line).split(" ");
}

describe.skipIf(!existsSync("/proc/self/stat"))("the processes of a node", () => {
  test("its memory includes that of a child in a session of its own", async () => {
    const child = "globalThis.kept = Buffer.alloc(2 ** 26, 1); console.log(); process.stdin.resume()";
    const handle = await launchOnce({
      command: `setsid -w ${process.execPath} -e '${child}'`,
      environment: {},
    });
    await idsIn(handle.stdout);
    const bytes = await handle.residentBytes();
    await handle.kill();
    expect(bytes).toBeGreaterThan(2 ** 26);
    expect(bytes).toBeLessThan(2 ** 28);
    expect(await handle.residentBytes()).toBe(0);
  });

  test("a freeze spares its daemons, and a kill does not", async () => {
    const handle = await launchOnce({ command: family, environment: {} });
    const ids = await idsIn(handle.stdout);
    handle.freeze();
    await expect.poll(() => statesOf(ids)).toBe("TTS");
    handle.thaw();
    await expect.poll(() => statesOf(ids)).toBe("SSS");
    handle.freeze();
    await handle.kill();
    expect(statesOf(ids)).toBe("---");
  });

  test("a daemon without our variables is frozen if it is alone, and killed", async () => {
    const handle = await launchOnce({ command: "env -i setsid sleep 600 & echo $!", environment: {} });
    const ids = await idsIn(handle.stdout);
    await handle.exited;
    await expect.poll(() => readFileSync(`/proc/${ids[0]}/comm`, "utf8")).toBe("sleep\n");
    handle.freeze();
    await expect.poll(() => statesOf(ids)).toBe("T");
    await handle.kill();
    expect(statesOf(ids)).toBe("-");
  });

  test("none survives a kill -9 of zabcheck, even if it is frozen", async () => {
    const script = `
      const { launchOnce } = await import(${JSON.stringify(join(packagePath("dist"), "harness/workloads/nodes/launch.js"))});
      const handle = await launchOnce({ command: ${JSON.stringify(family)}, environment: {} });
      handle.stdout.once("data", (ids) => (handle.freeze(), process.stdout.write(ids)));`;
    const zabcheck = spawn(process.execPath, ["--input-type=module", "-e", script]);
    const ids = await idsIn(zabcheck.stdout);
    await expect.poll(() => statesOf(ids)).toBe("TTS");
    zabcheck.kill("SIGKILL");
    await expect.poll(() => statesOf(ids), { timeout: 10_000 }).toBe("---");
  });
});
