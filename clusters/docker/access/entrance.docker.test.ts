import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../testing/docker.ts";
import { asUser, stranger } from "../../testing/other-user.ts";
import { createDockerCluster } from "../docker-cluster.ts";

const docker = await dockerForTests();

async function outputOf([program, ...words]: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program!, words, { cwd: "/" })).stdout;
}

describe.skipIf(docker.reason !== undefined)(docker.title("an admin server"), () => {
  test("shows the passwords in its settings only to the user", async () => {
    const settings = { "admin.enableServer": true, "ssl.keyStore.password": "of-the-user" };
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 1, settings });
    onTestFinished(() => cluster.stop());
    await cluster.start();
    const { host, port, address } = cluster.endpoints().get("s1")!.admin!;
    const url = `http://${host}:${port}/commands/system_properties`;
    const request = `fetch("${url}").then((r) => r.text(), () => "refused").then(console.log)`;
    const client = [process.execPath, "-e", request];
    await expect.poll(() => outputOf(client)).toContain("of-the-user");
    expect(await outputOf([...asUser(stranger), ...client])).toBe("refused\n");
    // No interface of this machine leads to the container.
    expect(await outputOf(["ip", "route", "show", "scope", "link", "match", address!])).toBe("");
  });
});
