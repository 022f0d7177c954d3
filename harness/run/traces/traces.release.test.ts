import { afterAll, beforeAll, describe, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Cluster } from "../../../clusters/cluster.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { expectEqualPaths, expectSameFailure, mistakes, recipes, startedCluster } from "./testing/index.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("traces on stock servers"), () => {
  let cluster: Cluster;
  beforeAll(async () => void (cluster = await startedCluster("docker")));
  afterAll(() => cluster.stop());

  test.each(mistakes)("%s, %s: every replay shows the model's failure", (name, variant) =>
    expectSameFailure(cluster, name, variant, sized(1, 5)),
  );

  test.each(recipes)("%s: random paths give the model's history", (name) =>
    expectEqualPaths(cluster, name, sized(5, 50)),
  );
});
