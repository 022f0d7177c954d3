import type { ClientOptions, SystemClient } from "./client.ts";
import { consulClient } from "./consul.ts";
import { etcdClient } from "./etcd.ts";
import { eurekaClient } from "./eureka.ts";

type MakeClient = (options: ClientOptions) => SystemClient;

const clients: { readonly [system: string]: () => MakeClient | Promise<MakeClient> } = {
  etcd: () => etcdClient,
  consul: () => consulClient,
  eureka: () => eurekaClient,
  // Its package is optional.
  redis: async () => (await import("./redis.ts")).redisClient,
};

export async function clientOf(system: string, options: ClientOptions): Promise<SystemClient> {
  const make = await clients[system]!();
  return make(options);
}
