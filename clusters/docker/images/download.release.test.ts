import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../testing/index.ts";
import { connectEngine } from "../engine/engine.ts";
import { removeContainer } from "../engine/removal.ts";
import { download } from "./download.ts";

const docker = await dockerForTests();
const folder = mkdtempSync(join(tmpdir(), "zabcheck-download-"));
afterAll(() => rmSync(folder, { recursive: true }));

const wanted = { name: "a file", otherwise: "give up" };

describe.skipIf(docker.reason !== undefined)(docker.title("a download"), () => {
  test("gets its files, or fails with the script's words", async () => {
    await download({ ...wanted, script: "echo 'some text' >lib/a" }, folder, () => {});
    expect(readFileSync(join(folder, "lib/a"), "utf8")).toBe("some text\n");
    const failing = download({ ...wanted, script: "echo error: no such file; false" }, folder, () => {});
    await expect(failing).rejects.toThrow("no such file");
  });

  test("stops when zabcheck is killed", async () => {
    const built = new URL("../../../dist/clusters/docker/images/download.js", import.meta.url);
    const source = `import { download } from ${JSON.stringify(built.href)};
      await download({ name: "nothing", script: "sleep 600" }, ".", () => {});`;
    const child = spawn(process.execPath, ["--input-type=module", "-e", source], { stdio: "ignore" });
    onTestFinished(() => void child.kill());
    const engine = await connectEngine();
    const running = (): ReturnType<typeof engine.listContainers> =>
      engine.listContainers({ filters: { label: [`zabcheck.pid=${child.pid}`] } });
    await expect.poll(running).toHaveLength(1);
    const [container] = await running();
    onTestFinished(() => removeContainer(engine, container!.Id));
    child.kill("SIGTERM");
    await expect.poll(running).toHaveLength(0);
  });
});
