import * as fc from "fast-check";
import { expect, test } from "vitest";
import { serverName } from "../../../model/index.ts";
import { AddressBook } from "./address-book.ts";
import type { Deployment } from "../configuration/deployment.ts";
import { filterOf } from "./packet-filter.ts";
import { parseSubnet } from "../engine/subnet.ts";

function bookOf(servers: number, deployment: Deployment): AddressBook {
  const names = Array.from({ length: servers }, (_, i) => serverName(i + 1));
  return new AddressBook(parseSubnet("10.0.0.0/26")!, names, deployment);
}

test("plain servers know each other by the addresses of the Engine", () => {
  const book = bookOf(3, {});
  expect(book.servers.map((server) => book.hostsOf(server))).toEqual([
    ["10.0.0.2"],
    ["10.0.0.3"],
    ["10.0.0.4"],
  ]);
  expect(book.entrance).toBe("10.0.0.5");
});

test("no address has two owners, and each is a host's address in the subnet", async () => {
  const deployments = fc.record({ hasHostNames: fc.boolean(), hasTwoAddresses: fc.boolean() });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 12 }), deployments, (servers, deployment) => {
      const book = bookOf(servers, deployment);
      const owned = book.servers.flatMap((name) => [
        ...new Set([book.engineAddressOf(name), ...book.addressesOf(name)]),
      ]);
      const positions = [book.entrance, ...owned].map((address) => Number(address.split(".")[3]));
      expect(new Set(positions).size).toBe(positions.length);
      expect(positions.filter((position) => position < 2 || position > 62)).toEqual([]);
    }),
  );
});

test("refuses more servers than can move in the subnet", () => {
  expect(() => bookOf(13, { hasHostNames: true, hasTwoAddresses: true })).toThrow("too small");
});

test("a name resolves to nothing while it is unlisted, and to another address after a move", () => {
  const book = bookOf(3, { hasHostNames: true });
  const lookUp = (): string | undefined => /^(\S+) +s1\.zabcheck\.test$/m.exec(book.hostsFile())?.[1];
  const { length } = book.hostsFile();
  for (let moves = 0; moves < 20; moves++) {
    const before = lookUp();
    book.unlist("s1");
    expect(lookUp()).toBeUndefined();
    expect(book.hostsFile()).toHaveLength(length);
    book.move("s1");
    expect(lookUp()).not.toBe(before);
    expect(book.addressesOf("s1")).toContain(lookUp());
    expect(book.hostsFile()).toHaveLength(length);
  }
});

test("a partition covers both addresses of a server, also after a move; a cut covers one", () => {
  const book = bookOf(3, { hasHostNames: true, hasTwoAddresses: true });
  const links = [["s1", "s2"]] as const;
  const partition = filterOf("s2", [{ kind: "partition", cuts: links }], book);
  const cut = filterOf("s2", [{ kind: "cut-address", links, network: 1 }], book);
  book.move("s1");
  expect(book.currentOf("s1").map((address) => partition.dropFrom.includes(address))).toEqual([true, true]);
  expect(book.currentOf("s1").map((address) => cut.dropFrom.includes(address))).toEqual([false, true]);
});
