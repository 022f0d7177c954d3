import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../../model/index.ts";
import { hasTool, lastErrors, runTool } from "../host-tools/tool.ts";
import { askJson } from "./ask-json.ts";
import type { System } from "./system.ts";

interface Self {
  readonly Stats: { readonly consul: { readonly leader: string; readonly leader_addr: string } };
}

/** The programs that install conda-forge packages. */
const installers = ["micromamba", "mamba", "conda"];

/** Puts the program into `folder`. Debian does not package it. */
async function gather(folder: string, progress: (line: string) => void): Promise<void> {
  const installer = installers.find(hasTool);
  if (installer === undefined) {
    throw new OperationError(
      "no-tool",
      `making the image of Consul needs ${installers.join(", ")}, which get it from conda-forge`,
      "install one of them",
    );
  }
  progress(`getting Consul ${consul.version} by ${installer}`);
  const prefix = join(folder, "..", "conda");
  const wanted = ["create", "-y", "-p", prefix, "-c", "conda-forge", `consul=${consul.version}`];
  const { code, output } = await runTool(installer, wanted);
  if (code !== 0) {
    const what = `${installer} could not install Consul ${consul.version}: ${lastErrors(output)}`;
    throw new OperationError("image", what, "does it reach conda-forge?");
  }
  mkdirSync(join(folder, "usr/local/bin"), { recursive: true });
  copyFileSync(join(prefix, "bin/consul"), join(folder, "usr/local/bin/consul"));
}

/** An election takes about a second, and sessions can be as short as in other systems. */
const configuration = 'performance { raft_multiplier = 1 } session_ttl_min = "1s"';

export const consul: System = {
  name: "consul",
  version: "1.7.3",
  port: 8500,
  installation: { gather, commands: ["consul version"] },
  workloads: ["register", "compare-and-set", "lock", "leader-election", "membership"],
  settings: { reads: ["consistent", "default", "stale"], lockDelay: ["15s", "0s"] },

  server(position, peers) {
    const { name, address } = peers[position]!;
    const options = {
      node: name,
      bind: address,
      client: "0.0.0.0",
      "data-dir": "/data/consul",
      "bootstrap-expect": String(peers.length),
      "retry-interval": "1s",
      hcl: configuration,
    };
    return {
      command: [
        ...["consul", "agent", "-server"],
        ...Object.entries(options).map(([option, value]) => `-${option}=${value}`),
        ...peers.map((peer) => `-retry-join=${peer.address}`),
      ],
    };
  },

  async role({ host, port }) {
    const self = await askJson<Self>(`http://${host}:${port}/v1/agent/self`);
    const { leader, leader_addr } = self?.Stats.consul ?? { leader: "", leader_addr: "" };
    if (leader_addr === "") return "none";
    return leader === "true" ? "leader" : "follower";
  },
};
