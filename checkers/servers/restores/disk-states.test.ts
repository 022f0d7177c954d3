import { expect, test } from "vitest";
import type { DiskState } from "../../../model/index.ts";
import { checkDiskStates } from "./disk-states.ts";

const tree = { znodes: 5, bytes: 90 };
const twin: DiskState = { server: "s1", name: "twin", logged: 7, loaded: 7, tree };
const refuses = { loaded: "java.io.IOException: no snapshot", tree: undefined };
const otherTree = { tree: { ...tree, znodes: 4 } };
const purged = { unpurged: "twin" };
const broken = { withoutBroken: "twin" };

test.each<[string, Partial<DiskState>, Partial<DiskState>, string?]>([
  ["starts with all", {}, {}],
  ["starts with more than the intact logs", { loaded: 9 }, {}],
  ["refuses", refuses, {}],
  ["starts with less", { loaded: 6 }, {}, "start-loses-logged"],
  ["starts without any log", { logged: 0, loaded: -1 }, {}],
  ["starts alike after a purge", purged, {}],
  ["refuses only after a purge", { ...purged, ...refuses }, {}, "purge-changes-start"],
  ["starts only after a purge", purged, refuses, "purge-changes-start"],
  ["refuses before and after a purge", { ...purged, ...refuses }, { ...refuses, loaded: "elsewhere" }],
  ["has another tree after a purge", { ...purged, ...otherTree }, {}, "purge-changes-start"],
  [
    "has another tree beside a broken snapshot",
    { ...broken, ...otherTree },
    {},
    "start-uses-broken-snapshot",
  ],
  ["refuses a broken snapshot", { ...broken, ...refuses }, {}],
])("a build that %s", (_, own, ofTwin, kind) => {
  const { findings = [] } = checkDiskStates([
    { ...twin, name: "own", ...own },
    { ...twin, ...ofTwin },
  ]);
  expect(findings.map((finding) => finding.kind)).toEqual(kind === undefined ? [] : [kind]);
});

test("a state without a result is no pass", () => {
  expect(checkDiskStates([twin]).verdict).toBe("holds");
  expect(checkDiskStates([twin, { ...twin, name: "lost", loaded: undefined }]).verdict).toBe("unknown");
});
