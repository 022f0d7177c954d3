import { type ServerName, placeOf } from "../../../model/index.ts";
import {
  type FailpointOptions,
  type FailpointSite,
  type Failpoints,
  breakpointAt,
} from "../../failpoints.ts";
import type { DockerEnsemble } from "../faults/index.ts";
import { repairAll, startDead } from "../faults/repair.ts";
import { FailpointListener } from "./listener.ts";
import { failpointRules } from "./rules.ts";

export { copyScriptFile, crashStateRules } from "./rules.ts";
export { sitesOfImage } from "./sites.ts";

export interface DockerFailpoints extends Failpoints {
  /** The port of our loopback that the servers must reach. */
  readonly port: number;
  /** The Byteman rules of a server that reaches that port at `host`. */
  rulesOf(server: ServerName, host: string): string;
  /** Stops listening. It does not release the threads that wait. */
  close(): void;
}

/** Begins to listen for the threads of these servers. */
export async function openFailpoints(
  sites: readonly FailpointSite[],
  options: FailpointOptions,
  servers: readonly ServerName[],
  ensemble: DockerEnsemble,
): Promise<DockerFailpoints> {
  const places = new Set(sites.map((site) => placeOf(breakpointAt(site))));
  const further = (options.namedSites ?? []).filter((site) => !places.has(placeOf(breakpointAt(site))));
  const wantedSites = [...sites.filter((site) => options.isWanted(site)), ...further];
  const listener = new FailpointListener(wantedSites, servers);
  const port = await listener.open();
  return {
    sites,
    port,
    rulesOf: (server, host) =>
      failpointRules(servers.includes(server) ? wantedSites : [], server, { host, port }, options.periodMs),
    listen: (onHit) => {
      listener.onHit = onHit;
    },
    revive: (server) =>
      ensemble.inTurn(async () => {
        const member = ensemble.member(server);
        if (!(await member.state()).running) await startDead(member, ensemble);
      }),
    repair: () => repairAll(servers, ensemble),
    close: () => listener.close(),
  };
}
