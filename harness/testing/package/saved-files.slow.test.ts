import { spawnSync } from "node:child_process";
import {
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";

let folder = "";
let command = "";
beforeEach(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-saved-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** `kibibytes` limits the size of each file that it writes, as a full disk would. */
function zabcheck(words: string, kibibytes: number | "unlimited" = "unlimited") {
  const script = `ulimit -f ${kibibytes}; exec "$0" "$@"`;
  return spawnSync("bash", ["-c", script, command, ...words.split(" ")], { cwd: folder, encoding: "utf8" });
}

function save(name: string, content: string | Buffer): void {
  writeFileSync(join(folder, name), content);
}

const events = [
  { process: 0, type: "invoke", f: "write", value: "é" },
  { process: 0, type: "ok", f: "write", value: "é" },
  { process: 1, type: "invoke", f: "read", value: null },
  { process: 1, type: "ok", f: "read", value: "è" },
].map((event, index) => ({ index, time: index, ...event }));
const ours = [{ format: "zabcheck-history", version: 1, as: "register" }, ...events];
const sorted = (line: object): string => JSON.stringify(line, Object.keys(line).toSorted());

const histories = {
  "zabcheck's lines with sorted keys": ours.map(sorted),
  "Jepsen's JSON": events.map(sorted),
  "Jepsen's EDN": events.map(
    ({ process, type, f, value }) =>
      `{:value ${value === null ? "nil" : `"${value}"`} :f :${f} :type :${type} :process ${process}}`,
  ),
  "Jepsen's text": events.map(
    ({ process, type, f, value }) => `${process} :${type} :${f} ${value === null ? "nil" : `"${value}"`}`,
  ),
};

test.each(Object.entries(histories))("%s give one verdict, however they are saved", (_, lines) => {
  const forms = [
    lines.join("\n"),
    `\n${lines.join("\n \n")}\n\n`,
    `\uFEFF${lines.join("\r\n")}\r\n\r\n`,
    Buffer.from(`\uFEFF${lines.join("\r\n")}\r\n`, "utf16le"),
  ];
  for (const [at, form] of forms.entries()) save(`${at}.txt`, form);
  const { stdout, stderr } = zabcheck("check 0.txt 1.txt 2.txt 3.txt --json");
  const files: { verdict: string; operations: number }[] = JSON.parse(stdout).files;
  expect(
    files.map(({ verdict, operations }) => [verdict, operations]),
    stderr,
  ).toEqual(forms.map(() => ["violated", 2]));
});

test("escape codes in a key or in a file's name do not reach the terminal", () => {
  const name = "\u001B]0;title\u0007\u009B2J";
  save(name, ours.map((line) => JSON.stringify(line).replace("è", "\\u001b[2J\u009B2J")).join("\n"));
  save("plan.json", JSON.stringify({ [name]: 1 }));
  for (const words of [
    `check ${name} --verbose`,
    `check ${name} --json`,
    `check ${name}x`,
    "nightly plan.json",
  ].filter((_, at) => sized(at === 0, true))) {
    const { stdout, stderr } = zabcheck(words);
    expect(stdout + stderr).toContain("\\u009b2J");
    expect(stdout + stderr).not.toMatch(/(?!\n)\p{Cc}/u);
  }
});

test("a run that cannot write ends with one line, becomes the latest, and can be checked", () => {
  expect(zabcheck("run register --time 2s --rate 100 --seed 1").status).toBe(0);
  const { status, stderr } = zabcheck(
    "run register --time 2s --seed 2 --variant commit-without-quorum --quiet",
    100,
  );
  expect([status, stderr]).toEqual([
    70,
    expect.stringMatching(/^zabcheck: [^\n]*history.jsonl: cannot be written[^\n]*\n$/),
  ]);
  expect(zabcheck("check latest").stdout).toContain("Z-2/history.jsonl");
  expect(zabcheck("run register --time 2s --seed 3", 100).status).toBe(70);
  expect(zabcheck("check latest").status).toBe(2);
});

test("disks whose collection has not finished are not compared", () => {
  expect(zabcheck("run register --time 2s --rate 100 --seed 1").status).toBe(0);
  const run = join(folder, "zabcheck-results/latest");
  for (const server of ["s1", "s2", "s3"])
    truncateSync(join(run, "servers", server, "version-2/log.100000001"), 1000);
  expect(zabcheck("check latest").status).toBe(1);
  writeFileSync(join(run, "servers-missing.txt"), "");
  expect(zabcheck("check latest").status).toBe(2);
});

test("a report that cannot be written leaves the previous one, and a link to a report stays a link", () => {
  save("history.jsonl", ours.map(sorted).join("\n"));
  const previous = '<!doctype html>\n<html lang="en" data-holder="inlined">the previous page';
  save("page.html", previous);
  symlinkSync("page.html", join(folder, "link.html"));
  expect(zabcheck("check history.jsonl --report link.html", 100).status).toBe(70);
  expect(readFileSync(join(folder, "page.html"), "utf8")).toBe(previous);
  expect(zabcheck("check history.jsonl --report link.html").status).toBe(1);
  expect(readFileSync(join(folder, "page.html"), "utf8")).toContain("</html>");
  expect(readdirSync(folder).toSorted()).toEqual(["history.jsonl", "link.html", "page.html"]);
});

test("nightly runs that start together do not share a directory", async () => {
  save("plan.json", '{"explorations": [{"model": "two-phase-commit"}]}');
  const ended = await Promise.all(
    [1, 2, 3].map(() => startProcess(command, ["nightly", "plan.json", "--json"], folder).ended),
  );
  const directories = ended
    .filter(({ code }) => code === 0)
    .map(({ stdout }) => JSON.parse(stdout).directory);
  const refused = ended.filter(({ stderr }) => stderr.includes("is running the plan"));
  expect(directories).not.toEqual([]);
  expect(new Set(directories).size + refused.length).toBe(3);
});
