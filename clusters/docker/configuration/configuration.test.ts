import { expect, test } from "vitest";
import {
  configurationOf,
  dynamicConfigurationOf,
  type Peer,
  ensembleSettings,
  jvmFlagsWith,
  ownStores,
  parseSettings,
  timeoutsOf,
  timingOf,
} from "./configuration.ts";

const peers = (...addresses: readonly string[]): readonly Peer[] =>
  addresses.map((address, i) => ({ id: i + 1, hosts: [address], type: i < 3 ? "participant" : "observer" }));
const lines = (text: string): readonly string[] => text.trimEnd().split("\n");

test("every server's configuration names all servers by address", () => {
  const text = lines(
    configurationOf(peers("10.0.0.2", "10.0.0.3", "10.0.0.4"), ensembleSettings(undefined).inForce),
  );
  expect(text.slice(-3)).toEqual([
    "server.1=10.0.0.2:2888:3888",
    "server.2=10.0.0.3:2888:3888",
    "server.3=10.0.0.4:2888:3888",
  ]);
  expect(text).toContain("4lw.commands.whitelist=*");
  expect(text).toContain("dataDir=/data");
});

test("a single server is not an ensemble", () => {
  expect(configurationOf(peers("10.0.0.2"), {})).not.toContain("server.");
});

test("settings override the defaults, and none appears twice", () => {
  const text = lines(
    configurationOf(peers("10.0.0.2"), ensembleSettings(undefined, { tickTime: 500, "my.own": "x" }).inForce),
  );
  expect(text).toContain("tickTime=500");
  expect(text).toContain("my.own=x");
  const names = text.map((line) => line.split("=")[0]);
  expect(new Set(names).size).toBe(names.length);
});

test("every server's configuration marks the observers", () => {
  const four = peers("10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5");
  expect(lines(configurationOf(four, {})).at(-1)).toBe("server.4=10.0.0.5:2888:3888:observer");
  expect(lines(configurationOf(four, {}))).not.toContain("peerType=observer");
  expect(lines(configurationOf(four, {}, "observer"))).toContain("peerType=observer");
});

test("members that can change are in a separate file, with their client ports", () => {
  const files = dynamicConfigurationOf(peers("10.0.0.2", "10.0.0.3"), {});
  expect(lines(files["conf/zoo.cfg"]!)).toContain("dynamicConfigFile=/data/members");
  expect(lines(files["conf/zoo.cfg"]!).filter((line) => /^(server\.|clientPort=)/.test(line))).toEqual([]);
  expect(lines(files["data/members"]!)).toEqual([
    "server.1=10.0.0.2:2888:3888:participant;0.0.0.0:2181",
    "server.2=10.0.0.3:2888:3888:participant;0.0.0.0:2181",
  ]);
});

test("a user's zoo.cfg is kept, except for what zabcheck needs, which is listed", () => {
  const own = parseSettings(
    "# ours\ntickTime = 2000\nsyncLimit=5\nforceSync=no\ndataDir=/var/zk\nclientPort=2181\nserver.1=zk1:2888:3888\n",
    "zoo.cfg",
  );
  const { inForce, overridden } = ensembleSettings(own, { snapCount: 50 });
  expect(inForce).toMatchObject({ tickTime: "2000", forceSync: "no", snapCount: 50, dataDir: "/data" });
  expect(Object.keys(inForce)).not.toEqual(expect.arrayContaining(["commitLogCount"]));
  expect(overridden).toEqual(["dataDir=/data instead of /var/zk", "without server.1"]);
  expect(timingOf(inForce)).toEqual({ detectionMs: 10_000, electionMs: 30_000, sessionMs: [4000, 40_000] });
});

test("certificates and names are verified with our own keys, and not with a user's", () => {
  const withStores = (keys: string, trusted: string): readonly string[] => {
    const stores = { "ssl.trustStore.location": trusted, "ssl.quorum.keyStore.location": keys };
    const { inForce } = ensembleSettings(undefined, { secureClientPort: 2281, sslQuorum: true, ...stores });
    return ["ssl.clientAuth", "ssl.quorum.hostnameVerification"].filter((name) => name in inForce);
  };
  expect(withStores(ownStores.keys, ownStores.trusted)).toEqual([]);
  expect(withStores("/mine.jks", "/mine.jks")).toHaveLength(2);
});

test("refuses what is not a zoo.cfg, and a time that is not a number", () => {
  expect(() => parseSettings("tickTime=1\n<html>", "zoo.cfg")).toThrow(
    '"<html>" is not the name of a setting',
  );
  expect(() => ensembleSettings(undefined, { tickTime: "2s" })).toThrow("tickTime is '2s'");
});

test("a user's collector replaces ours", () => {
  expect(jvmFlagsWith(["-XX:+UseG1GC"]).filter((flag) => flag.endsWith("GC"))).toEqual(["-XX:+UseG1GC"]);
});

test("a timeout comes from zoo.cfg, or else from a flag, or else from ZooKeeper", () => {
  const settings = { tickTime: "2000", initLimit: "10", syncLimit: "5", flushDelay: "2" };
  const jvmFlags = ["-Xmx1g", "-Dzookeeper.cnxTimeout=700", "-Dzookeeper.flushDelay=9"];
  expect(timeoutsOf({ name: null, imageIds: [], settings, jvmFlags })).toEqual({
    initLimitMs: 20_000,
    syncLimitMs: 10_000,
    cnxTimeoutMs: 700,
    maxNotificationIntervalMs: 60_000,
    observerDelayMs: 200,
    flushDelayMs: 2,
  });
});

test("a zoo.cfg is read as Java reads it, and can be written again", () => {
  const text =
    "! a comment\ntickTime 2000 \r\ninitLimit:5\n4lw.commands.whitelist=srvr,\\\n    mntr\nssl.keyStore.password=a\\\\b\\:c\n";
  const settings = parseSettings(text, "zoo.cfg");
  expect(settings).toEqual({
    tickTime: "2000",
    initLimit: "5",
    "4lw.commands.whitelist": "srvr,mntr",
    "ssl.keyStore.password": "a\\\\b:c",
  });
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  expect(parseSettings(lines.join("\n"), "again")).toEqual(settings);
});
