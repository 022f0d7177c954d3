import { describe, expect, onTestFinished, test } from "vitest";
import { defaultRelease } from "../../../model/index.ts";
import { dockerForTests } from "../../testing/index.ts";
import { connectEngine } from "../engine/engine.ts";
import { buildImage } from "../images/build-image.ts";
import { imageOfRelease } from "../images/server-image.ts";
import { attachJacoco } from "./jacoco.ts";

const docker = await dockerForTests();

async function attachTo(image: string, jvmFlags: readonly string[] = []) {
  const images = { servers: [image], ids: [], upgrade: undefined, tools: "" };
  return attachJacoco(await connectEngine(), image, images, { servers: 1, jvmFlags });
}

describe.skipIf(docker.reason !== undefined)(docker.title("JaCoCo does not attach"), () => {
  test("beside the user's own", async () => {
    expect(await attachTo("any", ["-javaagent:/opt/jacocoagent.jar=output=file"])).toEqual({
      support: { supported: false, reason: "the servers already have an agent of JaCoCo" },
    });
  });

  test("to a Java without agents", { tags: "release" }, async () => {
    const engine = await connectEngine();
    const tag = "zabcheck/test-without-agents";
    const base = await imageOfRelease(engine, defaultRelease, () => {});
    const dockerfile = `FROM ${base}\nUSER 0\nRUN find / -xdev -name libinstrument.so -delete`;
    await buildImage({ dockerfile, tag, hint: "" }, () => {});
    onTestFinished(async () => {
      await engine.getImage(tag).remove();
    });
    expect(await attachTo(tag)).toEqual({
      support: { supported: false, reason: expect.stringMatching(/^JaCoCo cannot attach: .*instrument/) },
    });
  });
});
