import type { FaultEntry } from "./effect.ts";
import { rollingRestarts } from "./repair.ts";

export const rollingRestart: FaultEntry = {
  how: "the Engine stops each container with SIGTERM and starts it",
  mechanisms: [],
  async inject(fault, ensemble) {
    if (!("servers" in fault)) return;
    await rollingRestarts(fault.servers, ensemble, () => ensemble.inForce().includes(fault));
  },
};

/** A rolling upgrade to the other release. Undoing the fault does not restore the old release. */
export const upgrade: FaultEntry = {
  how: "containers from another image on the same volumes",
  mechanisms: [],
  whyUnsupported({ upgradeImage, releases }) {
    if (upgradeImage === undefined) {
      return "there is no release to upgrade to: give --upgrade-to, such as 3.9.5";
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
    const old = fault.servers.filter((server) => ensemble.member(server).image !== upgradeImage);
    // A schedule can upgrade one dead server, and start it later.
    const isDead = (server: string): boolean =>
      ensemble.inForce().some((fault) => fault.kind === "kill" && fault.servers.includes(server));
    if (fault.servers.length === 1 && old.every(isDead)) {
      for (const server of old) await ensemble.member(server).replaceServer(upgradeImage);
      return;
    }
    await rollingRestarts(
      old,
      ensemble,
      () => ensemble.inForce().includes(fault),
      (member) => member.replaceServer(upgradeImage),
    );
  },
};
