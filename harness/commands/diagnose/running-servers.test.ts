import { once } from "node:events";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { main } from "../../main.ts";

const members = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:288${id}:388${id}:participant\n`).join("");

/** Listens on a free port. Server 1 leads. Without an id, it never answers. `zxids` are those of its responses to srvr. */
async function server(
  id: number | undefined,
  zxids = [5],
  allowsConf = true,
  metrics = () => "",
): Promise<string> {
  const role = id === 1 ? "leader" : "follower";
  const nextZxid = (): number => (zxids.length > 1 ? zxids.shift()! : zxids[0]!);
  const responses: Record<string, () => string> = {
    srvr: () => `Zxid: 0x10000000${nextZxid()}\nMode: ${role}\n`,
    mntr: () => `zk_server_state\t${role}\nzk_quorum_size\t3\nzk_synced_followers\t2\n${metrics()}`,
    conf: () =>
      allowsConf
        ? `serverId=${id}\nmembership: \n${members}version=0`
        : "conf is not executed because it is not in the whitelist.\n",
  };
  const votingView = [1, 2, 3].map((each) => [
    each,
    { server_addresses: [`127.0.0.1:288${each}`], election_addresses: [`127.0.0.1:388${each}`] },
  ]);
  const bodies: Record<string, object> = {
    srvr: { server_stats: { server_state: role, last_processed_zxid: 0x1_0000_0005 } },
    mntr: { server_state: role, synced_followers: 2 },
    conf: { server_id: id },
    voting_view: { current_config: Object.fromEntries(votingView) },
  };
  const answer = (socket: Socket, request: string): void => {
    const command = /^GET \/commands\/(\w+)/.exec(request)?.[1];
    if (command === undefined) socket.end(responses[request.slice(0, 4)]!());
    else socket.end(`HTTP/1.1 200 OK\r\n\r\n${JSON.stringify({ command, ...bodies[command] })}`);
  };
  const listener = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (request) => id !== undefined && answer(socket, String(request)));
    onTestFinished(() => void socket.destroy());
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void listener.close());
  await once(listener, "listening");
  return `127.0.0.1:${(listener.address() as AddressInfo).port}`;
}

async function ask(
  servers: readonly string[],
  ...flags: readonly string[]
): Promise<readonly [number, string]> {
  using stdout = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const code = await main(["diagnose", "--connect", servers.join(), ...flags]);
  return [code, stdout.mock.calls.join("")];
}

const patient = ["--timeout", "1m"];

test("any server of a whole ensemble can stop", async () => {
  const servers = [await server(1), await server(2), await server(3)];
  for (const name of [...servers, "2"]) expect((await ask(servers, "--stop", name, ...patient))[0]).toBe(0);
});

test("an admin server shows no weights, so the user must state them", async () => {
  const servers = [`http://${await server(1)}`, await server(2), await server(3)];
  expect(await ask(servers, "--stop", "2", ...patient)).toEqual([
    2,
    expect.stringContaining("--equal-votes"),
  ]);
  expect((await ask(servers, "--stop", "2", "--equal-votes", ...patient))[0]).toBe(0);
});

test("a leader at its client port and at its admin server is no split brain", async () => {
  const leader = await server(1);
  const servers = [leader, `http://${leader}`, await server(2), await server(3)];
  expect((await ask(servers, "--equal-votes", ...patient))[0]).toBe(2);
});

test("a refused word gets its setting, and the user can state the voters instead", async () => {
  const servers = await Promise.all([1, 2, 3].map((id) => server(id, [5], false)));
  const question = ["--stop", servers[0]!, ...patient];
  expect(await ask(servers, ...question)).toEqual([2, expect.stringContaining("4lw.commands.whitelist")]);
  expect((await ask(servers, ...question, "--voters", servers.join(), "--equal-votes"))[0]).toBe(0);
});

test("beside a server that hangs, no other voter can stop", async () => {
  const servers = [await server(1), await server(2), await server(undefined)];
  const [code, text] = await ask(servers, "--stop", servers[1]!, "--timeout", "1s");
  expect([code, text]).toEqual([1, expect.stringContaining(`no quorum without ${servers[1]}`)]);
});

test("a follower counts once it has applied what the leader had", async () => {
  const [leader, follower] = [await server(1), await server(2)];
  expect((await ask([leader, follower, await server(3, [3, 4, 5])], "--stop", "2", ...patient))[0]).toBe(0);
  expect((await ask([leader, follower, await server(3, [3])], "--stop", "2", "--timeout", "300ms"))[0]).toBe(
    2,
  );
});

test("a leader counts only if it writes the transactions that wait for its disk", async () => {
  const logging = (flushed: () => number) => () =>
    `zk_sync_processor_request_queued\t60\nzk_sum_sync_processor_batch_size\t${flushed()}\nzk_max_sync_processor_queue_size\t99\n`;
  const followers = [await server(2), await server(3)];
  let flushed = 0;
  const busy = await server(
    1,
    [5],
    true,
    logging(() => flushed++),
  );
  expect((await ask([busy, ...followers], "--stop", "2", ...patient))[0]).toBe(0);
  const stuck = await server(
    1,
    [5],
    true,
    logging(() => 0),
  );
  expect((await ask([stuck, ...followers], "--stop", "2", "--timeout", "500ms"))[0]).toBe(2);
});

test("--stop takes one server", async () => {
  using stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  expect((await ask([await server(1)], "--stop", "2", "--stop", "3"))[0]).toBe(64);
  expect(stderr.mock.calls.join("")).toContain("ask again");
});

test("a myid names a member that was not given, and no other number does", async () => {
  const servers = [await server(1), await server(2)];
  expect((await ask(servers, "--stop", "3", ...patient))[0]).toBe(0);
  using _stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  expect((await ask(servers, "--stop", "4", ...patient))[0]).toBe(64);
});
