import { askJson } from "./ask-json.ts";
import type { System } from "./system.ts";

interface Self {
  readonly Stats: { readonly consul: { readonly leader: string; readonly leader_addr: string } };
}

const version = "1.7.3";

/** Debian does not package it, so it is compiled. That takes a few minutes. */
const script = `apt-get update -qq && apt-get install -y -qq --no-install-recommends golang-go
go mod init build && go get github.com/hashicorp/consul@v${version}
CGO_ENABLED=0 go build -o lib/consul github.com/hashicorp/consul`;

/** An election takes about a second, and sessions can be as short as in other systems. */
const configuration = 'performance { raft_multiplier = 1 } session_ttl_min = "1s"';

export const consul: System = {
  name: "consul",
  version,
  port: 8500,
  installation: { script, commands: ["ln -s /opt/system/lib/consul /usr/local/bin", "consul version"] },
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
        "consul",
        "agent",
        "-server",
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
