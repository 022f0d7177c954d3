import { askJson } from "./ask-json.ts";
import type { System } from "./system.ts";

/** Eureka is a library. This is the smallest program that serves it. */
const main = `package registry;

@org.springframework.boot.autoconfigure.EnableAutoConfiguration
@org.springframework.cloud.netflix.eureka.server.EnableEurekaServer
public class Main {
    public static void main(String[] args) {
        org.springframework.boot.SpringApplication.run(Main.class, args);
    }
}
`;

const artifacts = [
  // Otherwise Maven picks an older one, which Spring cannot use.
  "org.slf4j:slf4j-api:2.0.17",
  "org.springframework.cloud:spring-cloud-starter-netflix-eureka-server:4.3.0",
];

/**
 * By default, caches and self-preservation delay changes by minutes. Without them, only replication can be
 * late.
 */
const properties = [
  "eureka.server.use-read-only-response-cache=false",
  "eureka.server.response-cache-auto-expiration-in-seconds=0",
  "eureka.server.enable-self-preservation=false",
  "eureka.server.renewal-percent-threshold=0",
  "eureka.server.eviction-interval-timer-in-ms=1000",
  "eureka.server.wait-time-in-ms-when-sync-empty=0",
  "eureka.client.register-with-eureka=false",
  "eureka.client.fetch-registry=false",
];

/** Peers without a leader. Each one accepts registrations and sends them to the others later. */
export const eureka: System = {
  name: "eureka",
  version: "2.0.4",
  port: 8761,
  installation: {
    artifacts,
    files: { "Main.java": main },
    commands: [
      "cd /opt/system",
      // When called this way, the compiler does not expand `lib/*`.
      `java -m jdk.compiler/com.sun.tools.javac.Main -cp "$(printf %s: lib/*)" -d . Main.java`,
    ],
  },
  startTimeoutMs: 180_000,
  workloads: ["membership"],
  settings: { register: ["one", "all"] },

  server(position, peers) {
    const urls = peers.map(({ address }) => `http://${address}:${eureka.port}/eureka/`);
    const own = [
      `server.port=${eureka.port}`,
      `eureka.instance.hostname=${peers[position]!.address}`,
      `eureka.client.service-url.defaultZone=${urls.join(",")}`,
    ];
    return {
      command: [
        "java",
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        "/opt/system:/opt/system/lib/*",
        "registry.Main",
        ...[...own, ...properties].map((property) => `--${property}`),
      ],
    };
  },

  async role({ host, port }) {
    const registry = await askJson(`http://${host}:${port}/eureka/apps`, {
      headers: { accept: "application/json" },
    });
    return registry === undefined ? "none" : "standalone";
  },
};
