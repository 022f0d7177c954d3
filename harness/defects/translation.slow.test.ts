import { expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import {
  explore,
  buildModel,
  type Counterexample,
  completeParameters,
  encodeValue,
} from "../../checkers/models/index.ts";
import { type Parameters, serverDefect, type Value } from "../../model/index.ts";
import { zookeeperModel, parametersOfExploration } from "../../model/zookeeper/index.ts";
import { formatStep } from "../schedules/step-text.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { stepsOf } from "./reproduction-runs.ts";
import { reproductions } from "./reproductions.ts";
import {
  translate,
  translations,
  type Translation,
  type TranslatedSchedule,
} from "../schedules/from-model/translation.ts";

async function translationOf(id: string): Promise<Translation> {
  const given = parametersOfExploration(id, serverDefect(id)!.explorations![0]!);
  const { parameters, counterexample } = await explore(zookeeperModel, { parameters: given, symmetry: true });
  return translate(parameters, counterexample!);
}

// Stock servers have shown each defect with these steps. After a change, run `zabcheck reproduce` before you
// update them.
test.each(reproductions.filter(({ reproduction }) => reproduction.steps === "from the model"))(
  "the steps of $name stay the same",
  { tags: "soak" },
  async (chosen) => {
    const { steps = [], model } = await stepsOf(chosen, noProgress);
    expect(Object.keys(model?.cast ?? {})).toEqual(["L", "A", "B"]);
    await expect(`${steps.join("\n")}\n`).toMatchFileSnapshot(`testing/schedules/${chosen.name}.txt`);
  },
);

// Stock 3.9.6 has taken these steps, and shown each defect.
test.each(
  [
    "kept-ack",
    "growing-snapshot",
    "session-returns",
    "unwritten-epoch",
    "observer-sync",
    "snapshot-in-place",
    "sync-disk-error",
  ].filter((id) => sized(id === "observer-sync", true)),
)("the steps and the options for %s stay the same", async (id) => {
  const { steps, options } = (await translationOf(id)) as TranslatedSchedule;
  const lines = [JSON.stringify(options), ...steps.map(formatStep)];
  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(`testing/schedules/${id}.txt`);
});

test("every action of the model has a translation", () => {
  const names = [{ connections: 1 }, { rounds: 1 }].flatMap((parameters) =>
    buildModel(zookeeperModel, { parameters }).actions.map(({ name }) => name),
  );
  expect(names.filter((name) => !(name in translations))).toEqual([]);
});

/** Translates steps such as "Elect s2 s1", whether or not they break a property. */
function translatePath(parameters: Parameters, ...lines: readonly string[]): Translation {
  const [initial] = buildModel(zookeeperModel, { parameters }).initial;
  const steps = lines.map((line) => {
    const [action, ...words] = line.split(" ");
    return {
      action,
      parameters: words.map((word) =>
        /^s\d$/.test(word) ? { "#id": word } : word === "false" ? false : word,
      ),
    };
  });
  const path = { property: "none", initial: encodeValue(initial as Value), steps };
  return translate(completeParameters(zookeeperModel, parameters), path as unknown as Counterexample);
}

const synchronizes = (leader: string, follower: string, packets: number): readonly string[] => [
  ...Array.from({ length: packets }, () => `SyncWithLeader ${follower} ${leader}`),
  `ProcessAck ${leader} ${follower}`,
];

test("fails the disk of a leader whose log thread waits", async () => {
  const { steps } = translatePath(
    { slowLeaderDisk: true, diskErrors: 1 },
    "Propose s1",
    "DiskError s1 nothing",
    "Elect s2 s3",
    ...synchronizes("s2", "s3", 2),
  ) as TranslatedSchedule;
  await expect(`${steps.map(formatStep).join("\n")}\n`).toMatchFileSnapshot(
    "testing/schedules/leader-disk-error.txt",
  );
});

test.each<[string, Parameters, readonly string[]]>([
  ["a leader that waits for a quorum", { departures: 2 }, ["Depart s1", "Elect s2 s3", "Depart s3"]],
  [
    "of two equal servers",
    { crashes: 3, crashesInDiscovery: true },
    ["Crash s1", "CrashInDiscovery s2 s3 false", "CrashInDiscovery s3 s2 false"],
  ],
])("says why there is no schedule: %s", (obstacle, parameters, path) => {
  expect(translatePath(parameters, ...path)).toEqual({ obstacle: expect.stringContaining(obstacle) });
});
