import { expect, test } from "vitest";
import { HistoryBuilder, hasCrashed } from "../../../model/index.ts";
import { checkLeaderReturns } from "./probes.ts";

test("no leader is a violation only if every probe has answered", () => {
  const ending = (history: HistoryBuilder) =>
    checkLeaderReturns(
      history.add({ process: "application", type: "info", f: "leaderless", value: 9000 }).events,
    );
  expect(ending(new HistoryBuilder()).verdict).toBe("violated");

  const unprobed = {
    process: "program-1",
    type: "info",
    f: "unprobed",
    value: "ended with SIGSEGV",
  } as const;
  expect(ending(new HistoryBuilder().add(unprobed))).toMatchObject({
    verdict: "unknown",
    detail: expect.stringContaining("SIGSEGV"),
  });
});

test("a signal is a crash, also behind a shell, and any other exit code is an answer", () => {
  const endings = ["SIGSEGV", "exit code 139", "exit code 1", "exit code 22", "exit code 255", undefined];
  expect(endings.filter(hasCrashed)).toEqual(["SIGSEGV", "exit code 139"]);
});
