import type { ProgressListener } from "../../host-tools/tool.ts";
import type { Sysctls } from "../engine/containers.ts";
import type { ProbeEnvironment } from "../faults/index.ts";
import { tryOut } from "../engine/try-out.ts";

/**
 * The sysctls that give a server's sockets the buffers of its deployment. If the Engine refuses them, this
 * says so and returns none.
 */
export async function bufferSysctls(
  environment: Pick<ProbeEnvironment, "engine" | "labels" | "toolsImage" | "deployment">,
  progress?: ProgressListener,
): Promise<Sysctls> {
  const { engine, labels, toolsImage, deployment } = environment;
  const bytes = deployment.socketBufferBytes;
  if (bytes === undefined) return {};

  // The minimum, the default and the maximum are equal, so the kernel cannot enlarge a buffer.
  const sizes = `${bytes} ${bytes} ${bytes}`;
  const Sysctls = { "net.ipv4.tcp_wmem": sizes, "net.ipv4.tcp_rmem": sizes };
  const { code, output } = await tryOut(engine, labels, {
    image: toolsImage,
    script: "true",
    host: { Sysctls },
  });
  if (code === 0) return Sysctls;
  progress?.(
    `the sockets keep their usual buffers, because the Engine refuses smaller ones: ${output.trim()}`,
  );
  return {};
}
