import type { ClientOptions, SystemClient } from "./client.ts";
import { HttpServers, ifFound } from "./http-servers.ts";

interface Application {
  readonly application: { readonly instance: readonly { readonly instanceId: string }[] };
}

const app = "MEMBERS";
const jsonHeaders = { accept: "application/json", "content-type": "application/json" };

/** Talks to Eureka's REST interface. The members are the instances of one application. */
export function eurekaClient({ servers, firstServer, sessionMs, settings }: ClientOptions): SystemClient {
  const timeoutMs = sessionMs / 2;
  const homeServer = new HttpServers(servers, firstServer, timeoutMs);
  const writesToAll = settings["register"] === "all";
  const peers = writesToAll ? servers.map((server) => new HttpServers([server], 0, timeoutMs)) : [homeServer];
  // A peer does not forward requests that have this header. A late copy could bring back a member that has
  // left.
  const headers = { ...jsonHeaders, "x-netflix-discovery-replication": String(writesToAll) };

  /** False if a peer does not know the instance. */
  async function write(method: string, path: string, body: string | null = null): Promise<boolean> {
    const responses = peers.map((peer) =>
      ifFound(peer.request(`/eureka/apps/${path}`, { method, headers, body })),
    );
    return !(await Promise.all(responses)).includes(undefined);
  }

  async function members(): Promise<readonly string[]> {
    const response = await ifFound(homeServer.request(`/eureka/apps/${app}`, { headers: jsonHeaders }));
    if (response === undefined) return [];
    return (JSON.parse(response.text) as Application).application.instance.map(
      ({ instanceId }) => instanceId,
    );
  }

  return {
    async connect() {
      await members();
    },
    members,
    async join(name) {
      const instance = {
        app,
        instanceId: name,
        hostName: name,
        ipAddr: "127.0.0.1",
        status: "UP",
        dataCenterInfo: { "@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", name: "MyOwn" },
        leaseInfo: { durationInSecs: Math.ceil(sessionMs / 1000) },
      };
      if (!(await write("POST", app, JSON.stringify({ instance })))) return undefined;
      return {
        keep: () => write("PUT", `${app}/${name}`),
        async giveBack() {
          await write("DELETE", `${app}/${name}`);
        },
      };
    },
  };
}
