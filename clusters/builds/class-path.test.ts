import { expect, test } from "vitest";
import { librariesIn } from "./class-path.ts";

const dependency = (name: string, more: string): string =>
  `<dependency><groupId>g</groupId><artifactId>${name}</artifactId>${more}</dependency>`;

test("a server also gets the libraries that its POM calls provided or optional", () => {
  const pom = [
    "<parent></parent>",
    dependency("usual", ""),
    dependency("provided", "<scope>provided</scope>"),
    dependency("optional", "<classifier>linux</classifier><optional>true</optional>"),
    dependency("test", "<scope>test</scope><optional>true</optional>"),
    `<!-- ${dependency("comment", "<scope>provided</scope>")} -->`,
  ].join("\n");
  expect(librariesIn(pom, "3.10.0")).toEqual({
    artifacts: ["org.apache.zookeeper:zookeeper:3.10.0", "g:provided::", "g:optional::linux"],
    versionsFrom: "org.apache.zookeeper:parent:3.10.0",
  });
});
