import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { main } from "../main.ts";
import { plantedIn } from "../testing/planted.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";
import { anyVerdict, expectRunExit } from "../testing/run-exit.ts";

const docker = await dockerForTests();
catchPrinted();

describe.skipIf(docker.reason !== undefined)(docker.title("the settings of a real server"), () => {
  test("leave no secret in the results", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-settings-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const words = `run register --cluster docker --servers 1 --time 1s --rate 100 --clients 2
      --config ["tickTime=200","ssl.keyStore.password=planted-1"] --set ssl.trustStore.password=planted-2
      --jvm=-Dmy.secret=planted-3 --jvm=-XshowSettings:properties --no-messages --verbose`;
    const code = await main([...words.split(/\s+/), "--results", results]);
    expectRunExit({ code, stderr }, results, anyVerdict);
    expect(readFileSync(join(results, "latest/servers/s1/server.log"), "utf8")).toContain(
      "my.secret = REDACTED",
    );
    expect(plantedIn(results)).toEqual([]);
    expect(stdout + stderr).not.toContain("planted");
  });
});
