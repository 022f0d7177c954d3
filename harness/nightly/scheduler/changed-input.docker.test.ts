import { expect, onTestFinished, test } from "vitest";
import { connectEngine, imageOfRelease } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { job } from "../testing/jobs.ts";
import { changedInput } from "./changed-input.ts";

const docker = await dockerForTests();

test.skipIf(docker.reason !== undefined)(
  docker.title("an image that got its tag after a nightly run began is a changed input"),
  async () => {
    const engine = await connectEngine();
    const stock = await imageOfRelease(engine, defaultRelease, () => {});
    const repo = `zabcheck-test/changed-${process.pid}`;
    const beganMs = Date.now() - 1000;
    await engine.getImage(stock).tag({ repo });
    onTestFinished(() => engine.getImage(repo).remove());

    for (const option of [`--image ${repo}`, `--program-image ${repo}`, `--node-image n1,n2=${repo}`]) {
      const jobs = [job("a", ["run", "lock", ...option.split(" ")])];
      expect(await changedInput(jobs, beganMs)).toBe(repo);
      expect(await changedInput(jobs, Date.now() + 1000)).toBeUndefined();
    }
    expect(await changedInput([job("a", ["run", "lock", "--image", `${repo}-absent`])], 0)).toBeUndefined();
  },
);
