import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { setups } from "../../../model/peers/index.ts";
import { resultsFolder } from "../../testing/results-folder.ts";
import {
  type EpisodeFile,
  episodeFileJsonSchema,
  formatEpisodeFile,
  nameOfEpisodeFile,
  readEpisodeFile,
} from "./episode-file.ts";
import { optionsOf } from "./regression-test.ts";

const file: EpisodeFile = {
  incident: "wrong vote",
  settings: { snapCount: "2" },
  unpatched: ["truncation"],
  episode: { setup: setups[0]!, moves: [{ kind: "crashes", server: 2 }, { kind: "election-timeout" }] },
};

/** Users have this text in their repositories, so it must stay readable. */
const firstVersion = `{
  "format": "zabcheck-episode",
  "formatVersion": 1,
  "incident": "wrong vote",
  "settings": { "snapCount": "2" },
  "unpatched": [ "truncation" ],
  "episode": {
    "setup": { "servers": 3, "tested": 2, "observers": [] },
    "moves": [
      { "kind": "crashes", "server": 2 },
      { "kind": "election-timeout" }
    ]
  }
}
`;

function read(text: string): EpisodeFile {
  const path = join(resultsFolder(), "episode.json");
  writeFileSync(path, text);
  return readEpisodeFile(path);
}

const withSetting = (name: string, value: string): string =>
  formatEpisodeFile({ ...file, settings: { [name]: value } });

test("a file has one line for each move", () => {
  expect(formatEpisodeFile(file)).toBe(firstVersion);
});

test("a file is read as it was written, also below a licence header and with the line ends of Windows", () => {
  expect(read(firstVersion)).toEqual(file);
  expect(read(`/* Licensed to you. */\n${firstVersion}`.replaceAll("\n", "\r\n"))).toEqual(file);
});

test.each(setups)("the setup %j is read, also without moves", (setup) => {
  const other = { ...file, settings: {}, unpatched: [], episode: { setup, moves: [] } };
  expect(read(formatEpisodeFile(other))).toEqual(other);
});

test("two episodes with one title have different names", () => {
  const other = { ...file, episode: { ...file.episode, moves: [] } };
  expect(nameOfEpisodeFile(file)).toMatch(/^wrong-vote-\w{6}\.json$/);
  expect(nameOfEpisodeFile(other)).not.toBe(nameOfEpisodeFile(file));
});

test.each([
  ["learner.asyncSending", "true"],
  ["snapshotSizeFactor", "-1.5"],
  ["myFeature.enabled", "yes"],
  ["snapshot.compression.method", "snappy"],
  ["serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory"],
])("a file may set %s=%s", (name, value) => {
  expect(read(withSetting(name, value)).settings).toEqual({ [name]: value });
});

test.each([
  ["serverCnxnFactory", "com.example.Factory"],
  ["authProvider.1", "com.example.Provider"],
  ["authProvider.1", "true"],
  ["dataLogDir", "1"],
  ["requestTraceFile", "1"],
  ["admin.serverPort", "8080"],
  ["admin.enableServer", "true"],
  ["anything", "../file"],
  ["snapCount", "2\ndataLogDir=x"],
  ["dataLogDir=x\nsnapCount", "2"],
  ["my.password", "123456"],
])("a file may not set %j to %j", (name, value) => {
  expect(() => read(withSetting(name, value))).toThrow("is not allowed in a file");
});

test.each([
  ['"zabcheck-episode"', '"zabcheck-trace"', "is not an episode"],
  ['"formatVersion": 1', '"formatVersion": 99', "a newer zabcheck"],
  ['"incident"', '"mutant": "rules.btm", "incident"', "unknown key 'mutant'"],
  ['"incident"', '"jvm": ["-Xmx1g"], "incident"', "unknown key 'jvm'"],
  ['"truncation"', '"rules.btm"', "unpatched[0]"],
  ['"crashes"', '"crushes"', "episode.moves[0].kind"],
  ['"observers": []', '"observers": [], "snapcount": 2', "unknown key 'snapcount'"],
  ['"observers": []', '"observers": [3]', "three voters"],
  [
    '"servers": 3, "tested": 2, "observers": []',
    '"servers": 4, "tested": 2, "observers": [5]',
    "three voters",
  ],
])("%s is refused as %s", (part, wrong, message) => {
  expect(() => read(firstVersion.replace(part, wrong))).toThrow(message);
});

test("of a run's options, a file gets only the settings that apply and name no code", () => {
  const options = optionsOf({
    config: ["dataDir=/data", "tickTime=2000", "snapCount=5", "authProvider.1=com.example.Provider"],
    set: { snapCount: "2" },
    jvm: ["-Dzookeeper.learner.asyncSending=true", "-javaagent:mine.jar"],
    ownPatch: ["mine.btm"],
  });
  expect(Object.fromEntries(options.storable)).toEqual({ snapCount: "2", "learner.asyncSending": "true" });
  expect(options.others).toEqual(["the setting authProvider.1", "--jvm", "--own-patch"]);
});

test("the JSON Schema of the file is up to date", async () => {
  await expect(
    `${JSON.stringify(episodeFileJsonSchema(), null, 2)}\n`,
    "run: npx vitest run episode-file -u",
  ).toMatchFileSnapshot("../../../results/schemas/episode.schema.json");
});
