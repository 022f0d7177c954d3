/*
 * In the protocol's steps, a server that crashes restarts at once. So a variant could wait for any server,
 * and still seem live. With `--stay-down`, a minority may never return, as in TigerBeetle's liveness mode.
 */
import {
  disabled,
  isIdentity,
  table,
  vocabulary,
  type Action,
  type IdentitySet,
  type PerServer,
  type Server,
} from "../specification/index.ts";
import type { Zab } from "./protocol/state.ts";

interface WithDown extends Zab {
  down: PerServer<boolean>;
}

const { action } = vocabulary<WithDown>();

/** The state in which every server is up. */
export function withAllUp(zab: Zab, servers: IdentitySet<Server>): WithDown {
  return { ...zab, down: table(servers, () => false) };
}

/** Always false without `--stay-down`. */
export function isDown(zab: Zab, server: Server): boolean {
  return (zab as Partial<WithDown>).down?.[server] === true;
}

/** Adds the fault StayDown. The states must begin with `withAllUp`. */
export function withStayDown(
  actions: readonly Action<Zab>[],
  servers: readonly Server[],
): readonly Action<Zab>[] {
  // ZAB's own tolerance, whatever a variant takes for a quorum.
  const downMax = Math.floor((servers.length - 1) / 2);
  const stayDown = action(
    "StayDown",
    servers.map((server) => [server] as const),
    (now, next, server) => {
      // A server that has a leader must crash first, which counts as a failure.
      if (now.leader[server] !== null || now.down[server]) return disabled;
      if (servers.filter((each) => now.down[each]).length === downMax) return disabled;
      next.down[server] = true;
    },
    { fault: true },
  );
  return [...actions.map((each) => whileUp(each, servers)), stayDown as Action<Zab>];
}

/** The action, which a server that is down cannot take. */
export function whileUp(original: Action<Zab>, servers: readonly Server[]): Action<Zab> {
  return {
    ...original,
    effect(now, next, ...parameters) {
      const actor = original.actor?.(...parameters) ?? parameters.find(isIdentity);
      if (actor !== undefined && isDown(now, actor as Server)) return disabled;
      if (original.effect(now, next, ...parameters) === disabled) return disabled;
      // Follow makes its target lead, but a server that is down answers nobody.
      if (servers.some((server) => isDown(now, server) && next.leader[server] !== null)) return disabled;
    },
  };
}
