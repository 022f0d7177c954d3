import { expect, onTestFinished, test } from "vitest";
import { connectEngine, imageOfRelease } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { job } from "../testing/jobs.ts";
import { changedInput, imagesOf } from "./changed-input.ts";

const docker = await dockerForTests();

test.skipIf(docker.reason !== undefined)(
  docker.title("an image that got its tag after a nightly run began, or has another id, is a changed input"),
  async () => {
    const engine = await connectEngine();
    const stock = await imageOfRelease(engine, defaultRelease, () => {});
    const repo = `zabcheck-test/changed-${process.pid}`;
    const before = new Date(Date.now() - 1000).toISOString();
    await engine.getImage(stock).tag({ repo });
    onTestFinished(() => engine.getImage(repo).remove());

    for (const option of [`--image ${repo}`, `--program-image ${repo}`, `--node-image n1,n2=${repo}`]) {
      const jobs = [job("a", ["run", "lock", ...option.split(" ")])];
      const startedAt = new Date(Date.now() + 1000).toISOString();
      expect(await changedInput({ jobs, startedAt: before })).toBe(repo);
      expect(await changedInput({ jobs, startedAt })).toBeUndefined();
      expect(await changedInput({ jobs, startedAt, images: [{ name: repo, id: "sha256:0" }] })).toBe(repo);
      expect(await changedInput({ jobs, startedAt: before, images: await imagesOf(jobs) })).toBeUndefined();
    }
    const absent = [job("a", ["run", "lock", "--image", `${repo}-absent`])];
    expect(await changedInput({ jobs: absent, startedAt: before })).toBeUndefined();
  },
);
