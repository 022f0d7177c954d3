import { describe, expect, test } from "vitest";
import { HistoryBuilder, type Json } from "../../../model/index.ts";
import { exclusion, oneLeader, type ProgramEvent } from "../../../model/recipes/index.ts";
import { checkClaimedTokens } from "./claimed-tokens.ts";
import { checkHolders } from "./holders.ts";
import { outcome } from "./testing/histories.ts";

/** What a program reports at a time in seconds. */
type Told = readonly [second: number, program: 0 | 1, f: ProgramEvent | "ask" | "leave", token?: number];

function history(...told: readonly Told[]): HistoryBuilder {
  const builder = new HistoryBuilder();
  const start: Json = { command: "python mine.py", sessionMs: 2000 };
  builder.add({ process: "program-0", type: "info", f: "program", value: start });
  for (const [second, program, f, token] of told) {
    builder.at(second * 1e9);
    if (f === "ask") builder.invoke(`client-${program}`, "lead").ok(`client-${program}`);
    else if (f === "leave") builder.invoke(`client-${program}`, f);
    else {
      const value = token === undefined ? null : { token };
      builder.add({ process: `program-${program}`, type: "info", f, value });
    }
  }
  return builder;
}

function evaluate(name: string, ...told: readonly Told[]): string {
  const { events } = history(...told);
  return outcome([checkHolders(events, oneLeader), checkClaimedTokens(events)], name);
}

test("a leaving leader may not step down even a moment late", () => {
  expect(
    evaluate(
      "OneLeader",
      [1, 0, "believes"],
      [1.1, 0, "leave"],
      [1.2, 1, "believes"],
      [1.21, 0, "believes-no-more"],
    ),
  ).toBe("violated");
});

describe("a system without sessions", () => {
  test("holders may take turns, and a program that does not notice its loss is found", () => {
    expect(evaluate("OneLeader", [1, 0, "believes"], [2, 0, "believes-no-more"], [2, 1, "believes"])).toBe(
      "holds",
    );
    const both = history([1, 0, "believes"], [2, 1, "believes"], [9, 1, "believes-no-more"]).events;
    const verdict = checkHolders(both, oneLeader);
    expect(verdict.verdict).toBe("violated");
    expect(verdict.findings).toMatchObject([{ kind: "unaware-holder", timeNs: 2e9 }]);
  });

  test("a program cannot know while it is frozen, and gets some time after it wakes", () => {
    const frozen: Told[] = [
      [1, 0, "believes"],
      [2, 0, "frozen"],
      [5, 1, "believes"],
      [60, 0, "awake"],
    ];
    const verdict = checkHolders(history(...frozen, [61, 0, "believes-no-more"]).events, oneLeader);
    expect(verdict.verdict).toBe("holds");
    expect(verdict.tolerated).toEqual({ "overlaps with a zombie": 1 });
    expect(evaluate("OneLeader", ...frozen, [66, 0, "believes-no-more"])).toBe("violated");
  });

  test("two holders are found if no session can have expired, however short the overlap", () => {
    const verdict = checkHolders(
      history([1, 0, "believes"], [1.1, 1, "believes"], [1.2, 0, "believes-no-more"]).events,
      oneLeader,
    );
    expect(verdict.verdict).toBe("violated");
    expect(verdict.findings).toMatchObject([{ kind: "two-holders" }]);
  });

  test.each([
    ["frozen", "awake"],
    ["cut", "mended"],
  ] as const)("a program that was %s before may hear late that it has it", (begins, ends) => {
    const late: Told[] = [
      [1, 0, begins],
      [5, 0, ends],
      [5, 0, "believes"],
    ];
    expect(evaluate("OneLeader", ...late, [5.1, 1, "believes"], [5.2, 0, "believes-no-more"])).toBe("holds");
  });

  test("many short takeovers do not hide a holder that stays", () => {
    const takeovers = [3, 6, 9].flatMap((second): Told[] => [
      [second, 1, "believes"],
      [second + 1, 1, "believes-no-more"],
    ]);
    expect(evaluate("OneLeader", [1, 0, "believes"], ...takeovers, [11, 0, "believes-no-more"])).toBe(
      "violated",
    );
  });

  test("a client that wakes with an old grant has not taken over", () => {
    const late: Told[] = [
      [2, 1, "frozen"],
      [5, 1, "awake"],
      [5, 1, "believes"],
    ];
    const stays: Told = [30, 0, "believes-no-more"];
    expect(
      evaluate("OneLeader", [4, 0, "believes"], ...late.slice(1), [6, 1, "believes-no-more"], stays),
    ).toBe("violated");
    expect(
      evaluate(
        "OneLeader",
        late[0]!,
        [4, 0, "believes"],
        ...late.slice(1),
        [6, 1, "believes-no-more"],
        stays,
      ),
    ).toBe("holds");
  });

  test("a program that was killed no longer holds anything", () => {
    expect(
      evaluate("OneLeader", [1, 0, "believes"], [2, 0, "killed"], [3, 1, "believes"], [90, 1, "killed"]),
    ).toBe("holds");
  });

  test("nobody held anything", () => {
    expect(evaluate("OneLeader", [1, 0, "ask"])).toBe("vacuous");
  });
});

describe("fencing tokens", () => {
  test("a client that asks later gets a greater one", () => {
    const first: Told[] = [
      [1, 0, "ask"],
      [2, 0, "believes", 5],
      [3, 0, "believes-no-more"],
      [4, 1, "ask"],
    ];
    expect(evaluate("fencing-tokens", ...first, [5, 1, "believes", 6])).toBe("holds");
    expect(evaluate("fencing-tokens", ...first, [5, 1, "believes", 5])).toBe("violated");
    expect(evaluate("fencing-tokens", ...first, [5, 1, "believes", 4])).toBe("violated");
  });

  test("a program that was frozen may show its token late", () => {
    expect(
      evaluate("fencing-tokens", [1, 0, "ask"], [2, 1, "ask"], [3, 1, "believes", 6], [4, 0, "believes", 5]),
    ).toBe("holds");
  });
});

test("locks that are lost before their release exercise nothing", () => {
  const claiming = (value: Json) => {
    const builder = history();
    for (const process of ["program-0", "program-1"])
      builder
        .add({ process, type: "info", f: "believes", value: null })
        .add({ process, type: "info", f: "believes-no-more", value });
    return checkHolders(builder.events, exclusion).vacuous;
  };
  expect([claiming(null), claiming({ isLost: true })]).toEqual([undefined, true]);
});

test("tokens of 64 bits are compared exactly", () => {
  const [low, high] = ["1152921504606846977", "1152921504606846978"] as never[];
  const tokens = (first?: number, second?: number): string =>
    evaluate("fencing-tokens", [1, 0, "believes", first], [2, 1, "ask"], [3, 1, "believes", second]);
  expect([tokens(low, high), tokens(high, low)]).toEqual(["holds", "violated"]);
});
