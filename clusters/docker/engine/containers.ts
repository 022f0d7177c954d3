import type { ContainerCreateOptions, HostConfig, MountSettings, VolumeCreateOptions } from "dockerode";
import type { ServerName } from "../../../model/server-names.ts";
import { jvmFlagsWith } from "../configuration/configuration.ts";

/*
 * The names and options with which the Engine creates the containers of one *member*, a server or a spare:
 *
 *     side container     owns the network namespace, and runs tools such as iptables
 *     server container   runs the server, in the side container's network namespace
 *     trace containers   run strace, in the server's process-id namespace; they exist only on demand
 */

/** Kernel parameters of one network namespace, by name. */
export type Sysctls = Readonly<Record<string, string>>;

/** Everything that is needed to create the containers of a member. */
export interface MemberPlan {
  readonly name: ServerName;
  /** Its position, from 1. */
  readonly number: number;
  /** The number in myid and zoo.cfg. */
  readonly id: number;
  /** The id of the run. */
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly network: string;
  /** The address that the Engine gives it. Other servers may use others (address-book.ts). */
  readonly address: string;
  readonly image: string;
  /** The image of the containers beside the server. */
  readonly toolsImage: string;
  readonly jvmFlags: readonly string[];
  /** The counter of each leader's first transaction; 1 by default. */
  readonly firstCounter?: number;
  /** More variables for the server's environment, as "NAME=value". */
  readonly environment: readonly string[];
  /** What the server's container runs, if it is not the image's own command. */
  readonly command?: readonly string[] | undefined;
  /** The user of the server's container; by default, the image decides. */
  readonly user?: string | undefined;
  /** 0 for no limit. */
  readonly memoryBytes: number;
  /**
   * The block device with the data's own file system. Without it, the data is on the Engine's file system.
   */
  readonly disk?: string | undefined;
  /** For its network namespace. */
  readonly sysctls?: Sysctls;
  /** True if slow-links.pl runs in the side container. */
  readonly slowLinks: boolean;
  /** True if the interposer's relay runs there. */
  readonly messages: boolean;
}

/** The folders that a server writes. Each is a separate volume, which outlives the container. */
export const folders = ["data", "datalog", "logs"] as const;

type Folder = (typeof folders)[number];

export function volumeOf({ run, name }: MemberPlan, folder: Folder): string {
  return `zabcheck-${run}-${name}-${folder}`;
}

/**
 * A volume is created before its container. Podman would ignore these options in a mount, and give it no
 * disk.
 */
export function volumeOptions(plan: MemberPlan, folder: Folder): VolumeCreateOptions {
  const { labels, disk } = plan;
  const device = folder === "data" && disk !== undefined ? { type: "ext4", device: disk } : {};
  return { Name: volumeOf(plan, folder), Labels: labels, Driver: "local", DriverOpts: device };
}

export function mountOf(plan: MemberPlan, folder: Folder): MountSettings {
  return { Type: "volume", Source: volumeOf(plan, folder), Target: `/${folder}` };
}

export function containerNames({ run, name, number }: MemberPlan): {
  readonly server: string;
  readonly side: string;
} {
  return {
    server: `zabcheck-${run}-${name}`,
    side: `zabcheck-${run}-side-${number}`,
  };
}

const tun = { PathOnHost: "/dev/net/tun", PathInContainer: "/dev/net/tun", CgroupPermissions: "rwm" };

/**
 * The capabilities that the side container needs for its network. With slow links, it must also hold packets.
 */
export function sideHost({ slowLinks }: Pick<MemberPlan, "slowLinks">): HostConfig {
  // Docker grants NET_RAW by default, and Podman does not.
  return { CapAdd: ["NET_ADMIN", "NET_RAW"], ...(slowLinks ? { Devices: [tun] } : {}) };
}

/**
 * For a container that only waits for commands. As process 1, `sleep` ignores SIGTERM, and Podman would wait
 * for it.
 */
export const idle: ContainerCreateOptions = {
  Entrypoint: ["sleep"],
  Cmd: ["infinity"],
  User: "0",
  StopSignal: "SIGKILL",
};

/** The container that owns the server's network namespace. */
export function sideOptions(plan: MemberPlan): ContainerCreateOptions {
  return {
    name: containerNames(plan).side,
    Image: plan.toolsImage,
    ...idle,
    Hostname: plan.name,
    Labels: { ...plan.labels, "zabcheck.role": "side", "zabcheck.server": plan.name },
    HostConfig: {
      ...sideHost(plan),
      NetworkMode: plan.network,
      Sysctls: plan.sysctls,
      // The server's own disk must not stay mounted here when the server is dead.
      Mounts: [mountOf(plan, "logs")],
    },
    NetworkingConfig: {
      EndpointsConfig: { [plan.network]: { IPAMConfig: { IPv4Address: plan.address } } },
    },
  };
}

/** The server's container, in the network of its side container. */
export function serverOptions(plan: MemberPlan, image: string): ContainerCreateOptions {
  return {
    name: containerNames(plan).server,
    Image: image,
    ...(plan.user === undefined ? {} : { User: plan.user }),
    ...(plan.command === undefined ? {} : { Cmd: [...plan.command] }),
    Env: [
      `JVMFLAGS=${jvmFlagsWith(plan.jvmFlags).join(" ")}`,
      "JMXDISABLE=true",
      `ZOO_MY_ID=${plan.id}`,
      ...plan.environment,
    ],
    Labels: { ...plan.labels, "zabcheck.role": "server", "zabcheck.server": plan.name },
    HostConfig: {
      NetworkMode: `container:${containerNames(plan).side}`,
      Mounts: folders.map((folder) => mountOf(plan, folder)),
      Memory: plan.memoryBytes,
      LogConfig: { Type: "json-file", Config: { "max-size": "64m", "max-file": "4" } },
    },
  };
}

/** What a container needs to trace a process in another one. */
export const traceHost: HostConfig = { CapAdd: ["SYS_PTRACE"], SecurityOpt: ["apparmor=unconfined"] };

/** The name of the container that traces one of the server's threads, such as "SyncThread". */
export function traceContainerOf({ run, number }: MemberPlan, thread: string): string {
  return `zabcheck-${run}-trace-${number}-${thread}`;
}

/**
 * A container in the server's process-id namespace. It runs a shell script with `words` as its arguments,
 * and ends with the server.
 */
export function traceOptions(
  plan: MemberPlan,
  name: string,
  script: string,
  words: readonly string[],
): ContainerCreateOptions {
  return {
    name,
    Image: plan.toolsImage,
    Entrypoint: ["sh", "-c"],
    // `sh -c` takes the first word after the script as $0.
    Cmd: [script, "trace", ...words],
    User: "0",
    Labels: { ...plan.labels, "zabcheck.role": "trace", "zabcheck.server": plan.name },
    HostConfig: {
      NetworkMode: "none",
      PidMode: `container:${containerNames(plan).server}`,
      Mounts: [mountOf(plan, "logs")],
      ...traceHost,
    },
  };
}
