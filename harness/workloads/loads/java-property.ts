import type { Cluster } from "../../../clusters/index.ts";

/**
 * The number that a system property has in the servers' JVM; undefined if nothing sets it. ZooKeeper turns a
 * name in zoo.cfg into the property "zookeeper.NAME", and that replaces a flag.
 */
export function javaProperty({ build }: Pick<Cluster, "build">, name: string): number | undefined {
  const setting = name.startsWith("zookeeper.") ? build?.settings[name.replace("zookeeper.", "")] : undefined;
  const flag = build?.jvmFlags.findLast((each) => each.startsWith(`-D${name}=`));
  const value = Number(setting ?? flag?.split("=")[1]);
  return Number.isInteger(value) ? value : undefined;
}
