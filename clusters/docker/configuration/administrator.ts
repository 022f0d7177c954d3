import type { ServerName } from "../../../model/server-names.ts";
import type { ZnodeResponse, ZnodeRequest } from "../../../model/index.ts";
import type { Cluster } from "../../cluster.ts";
import { superuser } from "./configuration.ts";

/**
 * Sends a request as the superuser, from a separate session, to a server other than `except`; undefined if
 * none answers in time.
 */
export async function askAnother(
  cluster: Pick<Cluster, "connect" | "roles">,
  request: ZnodeRequest,
  except: readonly ServerName[],
  timeoutMs: number,
): Promise<ZnodeResponse | undefined> {
  const deadline = performance.now() + timeoutMs;
  const roles = [...(await cluster.roles())].filter(
    ([server, role]) => role !== "none" && !except.includes(server),
  );
  for (const [server] of roles) {
    const leftMs = deadline - performance.now();
    if (leftMs <= 0) return undefined;
    const limits = { connectTimeoutMs: leftMs, requestTimeoutMs: leftMs };
    const result = await cluster.connect({ server, sessionTimeoutMs: 10_000, ...limits });
    if (!result.connected) continue;
    await result.client.request({ op: "addAuth", scheme: "digest", auth: superuser });
    const outcome = await result.client.request(request);
    if (outcome.outcome === "answered") {
      await result.client.close();
      return outcome.response;
    }
    result.client.disconnect();
  }
  return undefined;
}
