import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { historyOf, packetsOf, pcapOf, recorded } from "../../../clusters/capture/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";
import {
  type PlantedFault,
  assertDamageIsHarmless,
  assertViewsHold,
  falseAlarmsFromMidLife,
  foundOf,
  serversIn,
} from "./testing/capture-views.ts";

catchPrinted();
const scratch = mkdtempSync(join(tmpdir(), "zabcheck-captures-"));
afterAll(() => rmSync(scratch, { recursive: true }));

function check(...words: readonly string[]): Promise<number> {
  forgetPrinted();
  return main(["check", ...words]);
}

describe.each((["kafka", "recipes"] as const).filter((name) => sized(name === "kafka", true)))(
  "the capture of %s",
  (name) => {
    const { folder, file, bytes } = recorded(name);
    const packets = packetsOf(bytes);
    const servers = serversIn(packets);
    const at = (server: string) =>
      packets.filter(({ segment: { from, to } }) => from === server || to === server);

    test("holds in every view", () => assertViewsHold(bytes, folder, sized(5, 25)));

    test.each(
      (["stale read", "lost write", "missed event"] satisfies PlantedFault[]).filter((_, at) =>
        sized(at === 0, true),
      ),
    )("a planted %s is found", (fault) => {
      const whole = foundOf(historyOf(bytes).events, fault, 5);
      expect(whole.found).toBe(whole.planted);
      const busiest = servers.map(at).toSorted((a, b) => b.length - a.length)[0]!;
      const withLog = foundOf(historyOf(pcapOf(busiest)).events, fault, 4, folder);
      expect(withLog.found).toBe(withLog.planted);
      expect(whole.planted + withLog.planted).toBeGreaterThan(0);
    });

    test("holds as one file for each server, with clocks a second apart, and beside a copy of it all", async () => {
      const files = servers.map((server, i) => {
        const path = join(scratch, `${name}-${i}.pcap`);
        writeFileSync(
          path,
          pcapOf(at(server).map((packet) => ({ ...packet, timeUs: packet.timeUs + 1e6 * (i % 2) }))),
        );
        return path;
      });
      expect(await check(...files, "--logs", folder)).toBe(0);
      expect(await check(...files, file)).toBe(0);
      expect(await check(...files, "--clock-error", "1s")).toBe(0);
      expect(await check(...files, "--clock-error", "1ms")).toBe(1);
      expect(stdout).toMatch(/VIOLATED +writes-across-servers/);
    });
  },
);

test("damage causes no crash and no violation", () =>
  assertDamageIsHarmless(recorded("kafka").bytes, sized(100, 500)));

test("the history has no data by default, can be checked again, and its election is suggested", async () => {
  const { file, folder } = recorded("kafka");
  const [history, report] = [join(scratch, "kafka.jsonl"), join(scratch, "kafka.html")];
  expect(await check(file, "--history", history, "--report", report)).toBe(0);
  expect(stdout).toContain("Not checked: /kafka/controller looks like an election");
  const election = ["--election", "/kafka/controller", "--guards"];
  expect(await check(file, ...election, "/kafka/controller_epoch", "--hash-paths")).toBe(0);
  expect(await check(history, ...election, "/kafka/brokers/ids")).toBe(1);
  expect(readFileSync(history, "utf8")).not.toContain("brokerid");
  expect(await check(history, "--logs", folder)).toBe(0);
  expect(await check(file, "--history", history, "--keep-data")).toBe(0);
  expect(readFileSync(history, "utf8")).toContain("brokerid");
});

test("the log of another ensemble is refused", async () => {
  expect(await check(recorded("kafka").file, "--logs", recorded("recipes").folder)).toBe(64);
  expect(stderr).toMatch(/has none of the history's transactions/);
});

test.each(["gunzip", "cat"])("a capture may come from a pipe: %s", (filter) => {
  const line = `${filter} < '${recorded("kafka").file}' | node dist/harness/cli.js check -`;
  const { status, stdout: text } = spawnSync("sh", ["-c", line], { encoding: "utf8" });
  expect([status, text.split(", ")[0]]).toEqual([0, "2,340 operations"]);
});

test("the full replay accepts Kafka's history from any moment on", () => {
  expect(falseAlarmsFromMidLife(historyOf(recorded("kafka").bytes).events, sized(10, 40))).toEqual([]);
});
