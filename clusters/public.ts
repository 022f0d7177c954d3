/// <reference types="node" preserve="true" />
/**
 * `zabcheck/clusters`: start an ensemble, connect clients, inject faults, and read the servers' disks. Only
 * names that are listed here are stable; modules use `index.ts`.
 */
export type { ClusterClient, Cluster, ConnectOptions, ConnectResult, RequestOutcome } from "./cluster.ts";
export type { Fault, FaultKind } from "../model/fault.ts";
export type { ServerName } from "../model/server-names.ts";
export { createDockerCluster, type DockerCluster } from "./docker/docker-cluster.ts";
export type { DockerClusterOptions } from "./docker/options.ts";
export { EmbeddedCluster, type EmbeddedOptions } from "./embedded/index.ts";
export { readServerDisks } from "./protocol/index.ts";
