import { afterEach, expect, test, vi } from "vitest";
import { OperationError } from "../../model/index.ts";
import { connectEngine, engineFailure } from "./engine.ts";
import { dockerForTests } from "../testing/docker.ts";

afterEach(() => vi.unstubAllEnvs());

test("a missing socket and a missing Engine each give one readable line with a hint", async () => {
  for (const [host, why] of [
    ["unix:///nonexistent/docker.sock", /no such socket/],
    ["tcp://127.0.0.1:1", /ECONNREFUSED/],
  ] as const) {
    vi.stubEnv("DOCKER_HOST", host);
    const error = await connectEngine().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(OperationError);
    expect(error).toMatchObject({
      code: "no-docker",
      message: expect.stringMatching(why),
      hint: expect.stringContaining("DOCKER_HOST"),
    });
    expect(String(error)).not.toContain("\n");
  }
});

test("without an Engine, tests are skipped with the reason, or fail if one is required", async () => {
  vi.stubEnv("DOCKER_HOST", "unix:///nonexistent/docker.sock");
  vi.stubEnv("ZABCHECK_REQUIRE_DOCKER", "");
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  const docker = await dockerForTests();
  expect(docker.title("ensemble")).toMatch(/^ensemble \(skipped: no Docker Engine answers/);
  expect(warn).toHaveBeenCalledOnce();
  vi.stubEnv("ZABCHECK_REQUIRE_DOCKER", "1");
  await expect(dockerForTests()).rejects.toBeInstanceOf(OperationError);
});

test("the Engine's errors say what was tried and what helps", () => {
  const answer = (text: string): OperationError =>
    engineFailure("make s1", new Error(`(HTTP code 500) server error - ${text} `));
  expect(answer("write /x: no space left on device").hint).toContain("disk");
  expect(answer("something\nodd")).toMatchObject({
    message: "Docker could not make s1: something odd",
  });
});
