import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { dieHard } from "../../../model/examples/index.ts";
import {
  each,
  InputError,
  opaque,
  servers,
  table,
  vocabulary,
  type Model,
  type PerServer,
  type Server,
} from "../../../model/index.ts";
import { publishedZab } from "../../../model/zab-published/index.ts";
import { buildModel, explore } from "./explore.ts";
import { Heaps } from "./storage/heap-limit.ts";

interface State {
  role: PerServer<string>;
  list: readonly number[];
}

const { action, invariant } = vocabulary<State>();
const set = servers(2, { symmetric: true });

function modelWith(part: Partial<Model<State>>): Model<unknown> {
  return opaque<State>({
    name: "sample",
    parameters: {},
    identities: [set as unknown as Model<State>["identities"][number]],
    initial: [{ role: table(set, () => "idle"), list: [1] }],
    actions: [
      action("Work", each(set), (_, next, s) => {
        next.role[s] = "busy";
      }),
    ],
    ...part,
  });
}

/** The one line that a user reads. */
async function messageOf(model: Model<unknown>, symmetry = false): Promise<string> {
  const error: unknown = await explore(model, { symmetry }).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(InputError);
  return (error as InputError).message;
}

const escaped: { next?: State } = {};

/** Run from its sources, the engine takes this file for a part of itself, and names no place in it. */
const place =
  process.env["MODE"] === "built"
    ? "checkers/models/exploration/bad-input.slow.test.ts:\\d+"
    : "the model sample";

describe("a model that", () => {
  it("throws gets an error with the action and the path", async () => {
    const model = modelWith({
      actions: [
        action("First", [[]], (now, next) => {
          next.list = [...now.list, 2].slice(0, 3);
        }),
        action("Second", [[]], (now) => {
          if (now.list.length === 2) throw new Error("no such luck");
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(
      new RegExp(
        String.raw`^${place}: Second\(\): no such luck; it happened after 1 step, the last being First\(\)$`,
      ),
    );
  });

  it("changes a value in place is refused", async () => {
    const model = modelWith({
      actions: [
        action("Push", [[]], (now) => {
          (now.list as number[]).push(2);
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/Push\(\): changes a value of the state in place/);
  });

  it.each(
    [
      ["sort", (list) => list.sort((a, b) => b - a)],
      ["pop", (list) => list.pop()],
      ["an assignment", (list) => (list[1] = 7)],
    ].filter((_, at) => sized(at === 0, true)),
  )("changes a list by %s is refused in every kind of function", async (_, change) => {
    const initial = [{ role: table(set, () => "idle"), list: [1, 2] }];
    const changes = (now: { readonly list: readonly number[] }): boolean =>
      change(now.list as number[]) !== null;
    for (const part of [
      { actions: [action("Change", [[]], (_, next) => void changes(next))] },
      {
        actions: [
          action(
            "Change",
            (now) => (changes(now) ? [[]] : []),
            () => {},
          ),
        ],
      },
      { invariants: [invariant("Change", changes)] },
      { stepProperties: [vocabulary<State>().stepProperty("Change", changes)] },
      { constraint: changes },
    ])
      expect(await messageOf(modelWith({ initial, ...part }))).toMatch(
        /changes a value of the state in place/,
      );
  });

  it.each<[string, readonly unknown[], (list: never) => unknown]>([
    ["the second list that it reads", [1], (list: number[]) => list.push(2)],
    ["a record in a list", [{ n: 1 }], (list: { n: number }[]) => list[0]!.n++],
    ["a long list", Array.from({ length: 100 }, () => 0), (list: number[]) => list.pop()],
  ])("changes %s is refused", async (_, list, change) => {
    const effect = (now: { first: readonly number[]; list: never }): void => {
      if (now.first.length > 0) change(now.list);
    };
    const model = {
      ...modelWith({}),
      initial: [{ first: [0], list }],
      actions: [action("Change", [[]], effect as never) as never],
    };
    expect(await messageOf(model)).toMatch(/changes a value of the state in place/);
  });

  it("writes in a property is refused", async () => {
    const model = modelWith({
      invariants: [
        invariant("Writes", (now) => {
          (now as { list: readonly number[] }).list = [];
          return true;
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/Writes: changes list in the state that it reads/);
  });

  it("keeps a draft and writes it later is refused", async () => {
    const model = modelWith({
      actions: [
        action("Keep", [[]], (_, next) => {
          escaped.next ??= next;
          next.list = [];
        }),
      ],
      invariants: [
        invariant("WritesLater", (now) => {
          if (escaped.next !== undefined) escaped.next.list = [];
          return now.list.length < 2;
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/WritesLater: uses the state of an earlier call/);
  });

  it.each([
    ["a function", () => 1],
    ["an instance", new Date(0)],
  ])("puts %s into its state gets an error that says where", async (_, value) => {
    const model = modelWith({
      actions: [
        action("Make", [[]], (now, next) => {
          next.list = [...now.list, value as never];
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(
      new RegExp(String.raw`^${place}: Make\(\): list: .*cannot be part of a state`),
    );
  });

  it("reads an unknown variable or entry gets an error that names it", async () => {
    const reads = (read: (now: never) => unknown): Promise<string> =>
      messageOf(modelWith({ invariants: [invariant("Reads", (now) => read(now as never) !== undefined)] }));
    expect(await reads((now: { roles: unknown }) => now.roles)).toMatch(
      /Reads: the state has no variable 'roles'/,
    );
    const [other] = servers(3, { symmetric: true }).members.slice(2);
    expect(await reads((now: State) => now.role[other as Server])).toMatch(/Reads: role has no entry for s3/);
  });

  it("declares symmetry and breaks it gets an error that says how", async () => {
    const [first] = set.members;
    const model = modelWith({
      actions: [
        action("Work", each(set), (_, next, s) => {
          if (s === first) next.role[s] = "busy";
        }),
      ],
    });
    expect(await messageOf(model, true)).toMatch(
      /Work: distinguishes identities that are declared symmetric \(renaming s1 to s2/,
    );
  });

  it("depends on something besides the state is refused", async () => {
    let calls = 0;
    const model = modelWith({
      invariants: [
        invariant("Counts", (now) => {
          calls++;
          return calls % 2 === 1 || now.list.length > 9;
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/Counts: depends on something besides the state/);
  });

  it("depends on chance or on a clock is refused", async () => {
    let calls = 0;
    const model = modelWith({
      actions: [
        action("Roll", [[]], (_, next) => {
          next.list = [calls++ % 6];
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/Roll: depends on something besides the state/);
  });

  it("has no initial state, or an action without an effect, is refused", async () => {
    expect(await messageOf(modelWith({ initial: [] }))).toMatch(/it has no initial state/);
    expect(await messageOf(modelWith({ actions: [{ name: "Nothing", parameters: [[]] } as never] }))).toMatch(
      /an action needs a name and an effect/,
    );
  });

  it("assigns an entry in place of its table is refused", async () => {
    const model = modelWith({
      actions: [
        action("Forget", [[]], (_, next) => {
          next.role = "busy" as never;
        }),
      ],
    });
    expect(await messageOf(model)).toMatch(/Forget\(\): role must have an entry for each of its identities/);
  });
});

it.each([0, 1_000_000, 1.5, "two"])("refuses %s servers", async (count) => {
  const exploration = explore(publishedZab, { parameters: { servers: count } });
  await expect(exploration).rejects.toThrow(/zab-published: servers is .*/);
});

it("refuses more workers than the machine can run", async () => {
  await expect(explore(dieHard, { workers: 0 })).rejects.toThrow(/0 workers/);
  await expect(explore(dieHard, { workers: 100_000 })).rejects.toThrow(/100000 workers/);
});

it("reports unknown when memory runs out, and what was explored", { tags: "soak" }, async () => {
  // The real heap also holds what other tests have left.
  using _ = vi.spyOn(Heaps.prototype, "bytes", "get").mockReturnValue(30 * 2 ** 20);
  const result = await explore(publishedZab, { memoryBytesMax: 100 * 2 ** 20 });
  expect(result.ending).toBe("memory");
  expect(result.distinct).toBeGreaterThan(1000);
  expect(result.unexpanded).toBeGreaterThan(0);
  expect(new Set(result.verdicts.map(({ verdict }) => verdict))).toEqual(new Set(["unknown"]));
});

it("counts the heap against the memory limit of random walks", async () => {
  // Node's heap alone is larger than this, but the engine's first tables are not.
  const { ending, distinct } = await explore(publishedZab, {
    mode: "simulation",
    memoryBytesMax: 3 * 2 ** 20,
  });
  expect(ending).toBe("memory");
  expect(distinct).toBeLessThan(20);
});

it("reports unknown when time runs out", async () => {
  const result = await explore(publishedZab, { timeMs: 200 });
  expect(result.ending).toBe("time");
  expect(result.verdicts[0]?.verdict).toBe("unknown");
});

describe("a checkpoint", () => {
  const parameters = { servers: 2, timeouts: 1 };
  let folder = "";
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "zabcheck-resume-"));
    await explore(publishedZab, { parameters, checkpoint: folder, depthMax: 8 });
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it("of a model with other witnesses, initial states or parameter lists is refused", async () => {
    const model = buildModel(publishedZab, { parameters });
    rmSync(folder, { recursive: true });
    await explore(model, { checkpoint: folder, depthMax: 8 });
    const changes: readonly Partial<Model<unknown>>[] = [
      { witnesses: [{ name: "Always", seen: () => true }] },
      { initial: [...model.initial, ...model.initial] },
      { actions: model.actions.with(0, { ...model.actions[0]!, parameters: [] }) },
      { invariants: model.invariants!.with(0, { ...model.invariants![0]!, parameters: [[0]] }) },
    ];
    for (const change of changes)
      await expect(explore({ ...model, ...change }, { resume: folder })).rejects.toMatchObject({
        message: expect.stringContaining("structure differs"),
        hint: "start over without --resume",
      });
    expect((await explore(model, { resume: folder, depthMax: 9 })).depth).toBe(9);
  });

  it("of another model, other bounds or another version is refused", async () => {
    await expect(explore(dieHard, { resume: folder })).rejects.toThrow(
      /belongs to another exploration: model differs/,
    );
    await expect(explore(publishedZab, { parameters: { servers: 3 }, resume: folder })).rejects.toThrow(
      /parameters differs/,
    );
    await expect(explore(publishedZab, { parameters, symmetry: true, resume: folder })).rejects.toThrow(
      /symmetry differs/,
    );
    const path = join(folder, "checkpoint.json");
    const header = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    writeFileSync(path, JSON.stringify({ ...header, formatVersion: 99 }));
    await expect(explore(publishedZab, { parameters, resume: folder })).rejects.toThrow(
      /a newer zabcheck wrote this checkpoint/,
    );
    writeFileSync(path, JSON.stringify(header).replace('"engine":"', '"engine":"0'));
    await expect(explore(publishedZab, { parameters, resume: folder })).rejects.toThrow(/engine differs/);
  });

  it("that is damaged or missing is refused", async () => {
    const path = join(folder, "checkpoint.json");
    const { folder: level } = JSON.parse(readFileSync(path, "utf8")) as { folder: string };
    writeFileSync(join(folder, level, "visited"), "short");
    await expect(explore(publishedZab, { parameters, resume: folder })).rejects.toThrow(
      /visited: has 5 bytes/,
    );
    writeFileSync(path, "{");
    await expect(explore(publishedZab, { parameters, resume: folder })).rejects.toThrow(
      /is not a checkpoint/,
    );
    await expect(explore(publishedZab, { parameters, resume: join(folder, "none") })).rejects.toThrow(
      /is not a checkpoint/,
    );
  });
});
