import type { Setup } from "../../model/peers/index.ts";
import type { Settings } from "../docker/index.ts";
import type { Addresses } from "./addresses.ts";
import { sessionTimeoutMs } from "./contents.ts";
import type { Host } from "./host.ts";
import type { FileMap } from "./machine.ts";

/** No timeout fires by itself. A leader's tick takes real time, so it is short. */
export const limits = { tickTime: 2, syncLimit: 100_000, initLimit: 10_000_000 };

/** The peers rely on these. */
const forced: Settings = {
  ...limits,
  minSessionTimeout: sessionTimeoutMs,
  maxSessionTimeout: sessionTimeoutMs,
  clientPortAddress: "127.0.0.1",
  maxClientCnxns: 0,
  preAllocSize: 8,
  "admin.enableServer": false,
  "observer.election.DelayMs": 0,
  "observer.reconnectDelayMs": 0,
};

/** Each start would create threads for each processor. */
const defaults: Settings = {
  "nio.numSelectorThreads": 1,
  "nio.numWorkerThreads": 1,
  "commitProcessor.numWorkerThreads": 1,
  snapCount: 100_000,
};

/** These name other hosts or files, or turn on what the peers do not play. Docker's runs test them. */
const leftOut =
  /^(server\.|group\.|weight\.|dynamicConfigFile|peerType|data(Log)?Dir|(secure)?[cC]lientPort|ssl|portUnification|client\.portUnification|quorum\.auth|quorumListenOnAllIPs|multiAddress|oraclePath|observerMasterPort|localSessions|reconfigEnabled|standaloneEnabled|syncEnabled|forceSync|leaderServes|connectToLearnerMasterLimit|leader\.maxTimeToWaitForEpoch|metricsProvider|jvm\.pause|enforce\.auth|sessionRequireClientSASLAuth|testingonly|audit\.)/;

/** The names of the user's settings that do not apply. */
export function overriddenAmongPeers(settings: Settings): readonly string[] {
  return Object.keys(settings).filter(
    (name) => leftOut.test(name) || (name in forced && String(forced[name]) !== String(settings[name])),
  );
}

/** The settings of an episode. Those that it draws give way to the user's. */
function settingsOf({ snapCount, reconfigEnabled = false }: Setup, given: Settings): Settings {
  const kept = Object.fromEntries(Object.entries(given).filter(([name]) => !leftOut.test(name)));
  const drawn = {
    ...(snapCount !== undefined && { snapCount }),
  };
  return { ...defaults, ...drawn, ...kept, ...forced, reconfigEnabled, standaloneEnabled: false };
}

/** What a server has at its first start. */
export function firstFiles(folder: string, addresses: Addresses, host: Host): FileMap {
  const { setup } = addresses;
  const voters = Array.from({ length: setup.servers }, (_, at) => at + 1).filter(
    (id) => !setup.observers.includes(id),
  );
  const members = addresses.members(voters);
  // The name has the version of the configuration.
  const dynamic = "zoo.cfg.dynamic.100000000";
  const isDynamic = setup.reconfigEnabled === true;
  const settings = {
    ...settingsOf(setup, host.settings),
    dataDir: folder,
    clientPort: host.network.testedPort("client"),
    ...(isDynamic && { dynamicConfigFile: `${folder}/${dynamic}` }),
  };
  const lines = [
    ...Object.entries(settings).map((setting) => setting.join("=")),
    ...(isDynamic ? [] : members),
  ];
  const texts = { myid: [setup.tested], "zoo.cfg": lines, ...(isDynamic && { [dynamic]: members }) };
  return new Map(Object.entries(texts).map(([name, text]) => [name, Buffer.from(`${text.join("\n")}\n`)]));
}
