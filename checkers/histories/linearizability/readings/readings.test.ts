import { describe, expect, test } from "vitest";
import { HistoryBuilder, InputError, type Json, specificationNamed } from "../../../../model/index.ts";
import { linearizable } from "../linearizable.ts";
import type { StatedReading } from "./reading.ts";

const timeout = Symbol("timeout");

/** Without a response, it repeats the argument. */
type Call = readonly [process: number | string, f: string, argument?: Json, response?: Json | typeof timeout];

/** The verdict on calls that follow each other, "vacuous", or the message of a refusal. */
function outcome(type: string, calls: readonly Call[], reading: StatedReading = {}): string {
  const history = new HistoryBuilder();
  for (const [process, f, argument = null, response = argument] of calls) {
    history.invoke(process, f, argument);
    if (response === timeout) history.info(process);
    else history.ok(process, response);
  }
  const specification = specificationNamed(type, type === "semaphore" ? 1 : undefined);
  try {
    const { verdict, vacuous } = linearizable(history.events, specification, { reading });
    return vacuous ? "vacuous" : verdict;
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

describe.for(["mutex", "owner-aware-mutex", "reentrant-mutex", "semaphore", "read-write-lock"])(
  "%s",
  (type) => {
    const [acquire, release] =
      type === "read-write-lock" ? ["acquire-write", "release-write"] : ["acquire", "release"];
    const turn = (process: number, value: Json): Call[] => [
      [process, acquire, value],
      [process, release, value],
    ];

    test("a new token for each acquire does not make each a lock of its own", () => {
      const turns = [...turn(0, "t1"), ...turn(1, "t2"), ...turn(0, "t3")];
      const overlap: Call[] = [...turns, [0, acquire, "t4"], [1, acquire, "t5"]];
      expect(outcome(type, turns)).toBe("holds");
      expect(outcome(type, overlap)).toMatch(/violated with --key none.*exercises nothing with --key value/);
      expect(outcome(type, overlap, { key: "none" })).toBe("violated");
    });

    test("values that several processes share name locks", () => {
      const turns = [...turn(0, "a"), ...turn(1, "a"), ...turn(0, "b")];
      expect(outcome(type, [...turns, [0, acquire, "a"], [1, acquire, "b"]])).toBe("holds");
      expect(outcome(type, [...turns, [0, acquire, "a"], [1, acquire, "a"]])).toBe("violated");
    });

    test("a response does not rename its lock", () => {
      const calls: Call[] = [
        [0, acquire, null, { lock: "/l/0001" }],
        [1, acquire, null, { lock: "/l/0002" }],
      ];
      expect(outcome(type, calls)).toBe("violated");
    });
  },
);

describe("a process after a timeout", () => {
  // With three clients, Jepsen continues 0 as 3, 6 and 9.
  const timeouts: Call[] = [0, 3, 6].map((process) => [process, "release", null, timeout]);
  const others: Call[] = [
    [2, "acquire"],
    [2, "release"],
    [1, "acquire"],
  ];

  test("releases what its predecessor has acquired", () => {
    const calls: Call[] = [
      [0, "acquire", null, timeout],
      [2, "release"],
      [1, "acquire"],
    ];
    expect(outcome("owner-aware-mutex", calls)).toBe("holds");
  });

  test("does not release another client's lock", () => {
    expect(outcome("owner-aware-mutex", [...others, ...timeouts, [1, "release"], [9, "acquire"]])).toBe(
      "holds",
    );
    expect(outcome("owner-aware-mutex", [...others, ...timeouts, [9, "release"]])).toBe("violated");
  });
});

test("a lease that a grant answers may be the owner", () => {
  const calls: Call[] = [
    [0, "acquire", null, "a"],
    [0, "release", "a"],
    [1, "acquire", null, "b"],
    [1, "acquire", null, "c"],
  ];
  expect(outcome("reentrant-mutex", calls)).toMatch(/violated with --owner value/);
});

describe("keys", () => {
  test.for<(key: string, value: Json) => Json>([
    (key, value) => [key, value],
    (key, value) => ({ key, value }),
    (key, value) => ({ register: key, content: value }),
  ])("spelling %#", (keyed) => {
    const reading = (value: number): Call[] => [
      [0, "write", keyed("a", 1)],
      [0, "write", keyed("b", 2)],
      [1, "read", keyed("a", null), keyed("a", value)],
    ];
    expect(outcome("register", reading(1))).toBe("holds");
    expect(outcome("register", reading(3))).toBe("violated");
  });

  test("the server that was asked is no part of an element", () => {
    const calls = (isThere: boolean): Call[] => [
      [0, "add", { node: "n1", element: 5 }],
      [1, "contains", { node: "n2", element: 5 }, isThere],
    ];
    expect([outcome("set", calls(true)), outcome("set", calls(false))]).toEqual(["holds", "violated"]);
  });

  test("a response with another key is refused", () => {
    expect(outcome("register", [[0, "read", ["a", null], ["b", 1]]])).toMatch(/its response has "b"/);
  });
});

describe("refusals", () => {
  test.for<[string, string, string, Json, Json]>([
    ["register", "write", "read", null, 5],
    ["zookeeper-register", "write", "read", null, 5],
    ["counter", "add", "read", 0, 5],
    ["queue", "enqueue", "dequeue", null, 5],
    ["stack", "push", "pop", null, 5],
    ["append-list", "append", "read", [], [5]],
  ])("a refused call does nothing to a %s", ([type, update, read, without, withIt]) => {
    for (const refusal of [false, ":busy", { ok: false }]) {
      const calls = (seen: Json): Call[] => [
        [0, update, 5, refusal],
        [0, read, null, seen],
        [1, read, null, without],
      ];
      expect(outcome(type, calls(without))).toBe("holds");
      expect(outcome(type, calls(withIt))).toBe("violated");
    }
  });

  test("a response that repeats the value false is none", () => {
    const calls: Call[] = [
      [0, "write", 1],
      [0, "write", false],
      [1, "write", 2],
      [1, "write", false],
      [1, "read", null, 2],
    ];
    expect(outcome("zookeeper-register", calls)).toBe("violated");
  });

  test("in a short history of true and false, it may be either", () => {
    const writes: Call[] = [false, true, true, false].map((value, at) => [at % 2, "write", value]);
    expect(outcome("register", [...writes, [0, "read", null, false]])).toMatch(
      /violated with --refusal false/,
    );
  });

  test("the true of a set may say that it has changed, or only acknowledge", () => {
    const calls: Call[] = [
      [0, "add", 1, true],
      [0, "add", 1, true],
      [1, "read", null, [1]],
    ];
    expect(outcome("set", calls)).toMatch(/holds with --refusal false/);
    expect(outcome("set", calls, { refusals: [] })).toBe("violated");
  });

  test("the user can name one", () => {
    const calls: Call[] = [
      [0, "acquire", null, "yes"],
      [1, "acquire", null, "EAGAIN"],
    ];
    expect(outcome("mutex", calls, { refusals: ["EAGAIN"] })).toBe("holds");
  });
});

test.for<[string, Call, Call]>([
  ["register", [0, "write", 1], [0, "read", null, 1]],
  ["queue", [0, "enqueue", 1], [0, "dequeue", null, 1]],
  ["mutex", [0, "acquire"], [0, "release"]],
  ["register", [0, "read", ["a", null]], [1, "read", ["b", null]]],
])("a %s that only one process uses is not exercised", ([type, ...calls]) => {
  expect(outcome(type, calls)).toBe("vacuous");
});

test("the names of processes mean nothing", () => {
  const calls: Call[] = [
    ["client-1", "write", 1],
    ["client-2", "read", null, 1],
  ];
  expect(outcome("zookeeper-register", calls)).toBe("holds");
});
