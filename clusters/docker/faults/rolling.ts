import { setTimeout as sleep } from "node:timers/promises";
import type { ServerName } from "../../../model/server-names.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { type FaultEntry, heldDead } from "./effect.ts";
import { rollingRestarts } from "./repair.ts";

export const rollingRestart: FaultEntry = {
  how: "the Engine stops each container with SIGTERM and starts it",
  mechanisms: [],
  async inject(fault, ensemble) {
    if (!("servers" in fault)) return;
    await rollingRestarts(fault.servers, ensemble, () => ensemble.inForce().includes(fault));
  },
};

/** How long clients write to the upgraded servers before a rollback. */
const upgradedMs = 3000;

/** A rolling upgrade to the other release. Undoing the fault does not restore the old release. */
export const upgrade: FaultEntry = {
  how: "containers from another image on the same volumes",
  mechanisms: [],
  whyUnsupported({ upgradeImage, releases }) {
    if (upgradeImage === undefined) {
      return "the servers have only one release: name the fault, or give --upgrade-from";
    }
    const old = releases.find((release) => release?.startsWith("3.4.") === true);
    if (old === undefined) return undefined;
    return `the files of ${old} are not those of later releases: it takes more than a restart`;
  },
  refuse(_fault, { voters, member, upgradeImage }) {
    const isDone = voters.every((server) => member(server).image === upgradeImage);
    return Promise.resolve(isDone ? "the servers are upgraded already" : undefined);
  },
  async inject(fault, ensemble) {
    const { upgradeImage } = ensemble;
    if (!("servers" in fault) || upgradeImage === undefined) return;
    const outdated = fault.servers.filter((server) => ensemble.member(server).image !== upgradeImage);
    const replaceImage = (member: DockerServer): Promise<void> => member.replaceServer(upgradeImage);

    // A schedule can upgrade one dead server. It then starts with the new image when its kill is undone.
    const isDead = (server: ServerName): boolean => heldDead(server, ensemble.inForce());
    if (fault.servers.length === 1 && outdated.every(isDead)) {
      for (const server of outdated) await replaceImage(ensemble.member(server));
      return;
    }
    const isWanted = (): boolean => ensemble.inForce().includes(fault);
    await rollingRestarts(outdated, ensemble, isWanted, replaceImage);
    if (!("andBack" in fault)) return;
    await sleep(upgradedMs);
    await rollingRestarts(outdated, ensemble, isWanted, (member) => member.replaceServer(member.plan.image));
  },
};
