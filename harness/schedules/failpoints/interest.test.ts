import { expect, test } from "vitest";
import type { FailpointKind, ServerRole } from "../../../clusters/index.ts";
import { interestOf } from "./interest.ts";
import type { InjectionAction } from "./injection.ts";

function worth(
  action: InjectionAction,
  kind: FailpointKind,
  role: ServerRole = "follower",
  isContested = false,
): number {
  return interestOf(action, { className: "Log", method: "append", call: "flush", kind }, role, isContested);
}

test.each(["kill", "power-cut"] as const)(
  "a %s prefers a new file to a write, and that to a message",
  (crash) => {
    expect(worth(crash, "file")).toBeGreaterThan(worth(crash, "write"));
    expect(worth(crash, "write")).toBeGreaterThan(worth(crash, "send"));
  },
);

test("a reset prefers the leader, and a delay a contested lock", () => {
  expect(worth("reset", "send", "leader")).toBeGreaterThan(worth("reset", "send"));
  expect(worth("delay", "lock", "follower", true)).toBeGreaterThan(worth("delay", "lock"));
});
