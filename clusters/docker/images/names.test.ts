import { expect, test } from "vitest";
import { InputError } from "../../../model/index.ts";
import { releaseOfJars, requireRelease } from "../../builds/class-path.ts";
import { releaseOfTag } from "./names.ts";

test("a release has three numbers and possibly a suffix", () => {
  for (const release of ["3.9.4", "3.4.14", "3.5.3-beta", "3.10.0-SNAPSHOT"])
    expect(requireRelease(release)).toBe(release);
  for (const text of ["", "3.9", "latest", "3.9.4; rm -rf /", "../3.9.4", "4.0.0", "3.9.4\n"]) {
    expect(() => requireRelease(text)).toThrow(InputError);
  }
});

test("finds the release in the name of a ZooKeeper image", () => {
  expect(releaseOfTag("zookeeper:3.9.4")).toBe("3.9.4");
  expect(releaseOfTag("registry.invalid:5000/library/zookeeper:3.8.6-jre-17")).toBe("3.8.6");
  expect(releaseOfTag("my-zookeeper:3.9.4")).toBeUndefined();
  expect(releaseOfTag("zookeeper:latest")).toBeUndefined();
});

test("finds the release of a class path by the server's jar", () => {
  expect(releaseOfJars(["netty-4.1.jar", "zookeeper-jute-3.9.4.jar", "zookeeper-3.9.4.jar"])).toBe("3.9.4");
  expect(releaseOfJars(["zookeeper-jute-3.9.4.jar"])).toBeUndefined();
});
