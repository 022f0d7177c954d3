import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import { pullImage } from "./pull.ts";

let close = (): void => undefined;
afterEach(() => {
  close();
  vi.unstubAllEnvs();
});

/** An Engine with this response to a pull. Returns the requests that it got. */
async function engineThat(answers: (response: ServerResponse) => void): Promise<readonly string[]> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    if (request.url === "/version") return void response.end('{"ApiVersion":"1.52","MinAPIVersion":"1.44"}');
    asked.push(`${request.method} ${request.url}`);
    answers(response);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  vi.stubEnv("DOCKER_HOST", `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  close = () => {
    server.closeAllConnections();
    server.close();
  };
  return asked;
}

const event = (fields: object): string => `${JSON.stringify(fields)}\r\n`;
const patience = { responseMs: 500, standstillMs: 500 };

test.each([
  ["zookeeper:3.9.4", "fromImage=zookeeper&tag=3.9.4"],
  ["localhost:5000/mine", "fromImage=localhost%3A5000%2Fmine&tag=latest"],
])("pulls %s if a registry has it", async (image, query) => {
  const asked = await engineThat((response) => {
    response.write(event({ status: "Pulling from library/zookeeper", id: "3.9.4" }));
    response.end(event({ status: "Status: Downloaded newer image for zookeeper:3.9.4" }));
  });
  expect(await pullImage(image, () => {})).toBeUndefined();
  expect(asked).toEqual([`POST /v1.44/images/create?${query}`]);
});

test.each<[string, (response: ServerResponse) => void, RegExp]>([
  [
    "cannot be reached",
    (response) => response.writeHead(500).end(event({ message: "lookup registry: no such host" })),
    /cannot be pulled: .*no such host/,
  ],
  [
    "has no such image",
    (response) => response.end(event({ error: "manifest unknown" })),
    /cannot be pulled: manifest unknown/,
  ],
  [
    "says so only in errorDetail",
    (response) => response.end(event({ errorDetail: { message: "manifest unknown" } })),
    /cannot be pulled: manifest unknown/,
  ],
  ["does not answer", () => undefined, /the registry does not answer/],
  [
    "stops in the middle",
    (response) => void response.write(event({ status: "Downloading" })),
    /the registry does not answer/,
  ],
])("pulls nothing if the registry %s", async (_, responses, message) => {
  await engineThat(responses);
  expect(await pullImage("zookeeper:3.9.4", () => {}, patience)).toMatch(message);
});
