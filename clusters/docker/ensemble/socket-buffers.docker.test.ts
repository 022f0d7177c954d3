import { expect, test } from "vitest";
import { dockerForTests } from "../../testing/docker.ts";
import { connectEngine } from "../engine/engine.ts";
import { dockerfileStageImage } from "../images/tools-image.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { bufferSysctls } from "./socket-buffers.ts";

const docker = await dockerForTests();

test.skipIf(docker.reason !== undefined)(
  docker.title("buffers that the Engine refuses are reported, and the usual ones stay"),
  async () => {
    const engine = await connectEngine();
    const environment = {
      engine,
      labels: temporaryLabels("socket-buffers"),
      toolsImage: await dockerfileStageImage(engine, "tools", () => {}),
      // No kernel accepts this size.
      deployment: { socketBufferBytes: -1 },
    };
    const lines: string[] = [];
    expect(await bufferSysctls(environment, (line) => lines.push(line))).toEqual({});
    expect(lines).toEqual([expect.stringMatching(/usual buffers.*tcp_[rw]mem/s)]);
  },
);
