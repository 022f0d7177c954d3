import { InvalidArgumentError } from "commander";
import { expect, test } from "vitest";
import { main } from "../../main.ts";
import { integerBetween, oneOf, parseDurationMs, parseSizeBytes } from "../../io/terminal/command-line.ts";
import { lookUpByName } from "../../io/terminal/named.ts";
import { nearest } from "../../io/terminal/names.ts";
import { catchPrinted, stderr, stdout } from "../printed.ts";

catchPrinted();

test("an unknown command is wrong usage, with a suggestion", async () => {
  expect(await main(["versoin"])).toBe(64);
  expect(stderr).toMatch(/^zabcheck: unknown command 'versoin' \(.*\)\n$/);
  expect(stdout).toBe("");
});

test("an unknown option is wrong usage", async () => {
  expect(await main(["--frobnicate"])).toBe(64);
  expect(stderr).toMatch(/^zabcheck: unknown option '--frobnicate' \(see: zabcheck --help\)\n$/);
});

test("--version and --help exit 0", async () => {
  expect(await main(["--version"])).toBe(0);
  expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
  expect(await main(["--help"])).toBe(0);
  expect(stdout).toContain("Usage: zabcheck");
});

test("parses durations, and refuses anything else", () => {
  expect(["250ms", "60s", "5m", "1h", "1.5s"].map(parseDurationMs)).toEqual([
    250, 60_000, 300_000, 3_600_000, 1500,
  ]);
  for (const bad of ["-5", "5", "0s", "s", "1e3s", "9999999h", ""]) {
    expect(() => parseDurationMs(bad), bad).toThrow(InvalidArgumentError);
  }
});

test("parses sizes, and refuses anything else", () => {
  expect(["512m", "4g", "1k", "4GB"].map(parseSizeBytes)).toEqual([2 ** 29, 2 ** 32, 1024, 2 ** 32]);
  for (const bad of ["4", "-1g", "g", "0m"])
    expect(() => parseSizeBytes(bad), bad).toThrow(InvalidArgumentError);
});

test("keeps whole numbers within their bounds", () => {
  expect(integerBetween(1, 7)("7")).toBe(7);
  for (const bad of ["0", "8", "1.5", "x", ""])
    expect(() => integerBetween(1, 7)(bad), bad).toThrow("from 1 to 7");
});

test("errors in lists and choices name the valid words and a suggestion", () => {
  expect(() => oneOf("cluster", ["embedded", "docker"])("dockr")).toThrow("did you mean 'docker'?");
  expect(() => lookUpByName("workload", "registr", [{ name: "register" }])).toThrow(
    "unknown workload 'registr'",
  );
  expect(nearest("zzzzzz", ["register"])).toBeUndefined();
});
