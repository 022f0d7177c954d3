import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseSegment } from "./segments.ts";
import { connectionOf } from "./testing/index.ts";

const inner = connectionOf("10.0.0.2:40000", "10.0.0.1:2181", [Buffer.from("payload")], 0)[0]!;
const frame = [...inner.bytes];
const ip = frame.slice(14);

const word = (value: number): number[] => [value >> 8, value & 255];
const ethernet = (type: number, bytes: number[]): number[] => [...Buffer.alloc(12), ...word(type), ...bytes];
const ipv4 = (protocol: number, bytes: number[], fragment = 0): number[] =>
  ethernet(0x800, [
    0x45,
    0,
    ...word(20 + bytes.length),
    0,
    0,
    ...word(fragment),
    64,
    protocol,
    0,
    0,
    9,
    9,
    9,
    1,
    9,
    9,
    9,
    2,
    ...bytes,
  ]);
const ipv6 = (protocol: number, bytes: number[]): number[] =>
  ethernet(0x86dd, [0x60, 0, 0, 0, ...word(bytes.length), protocol, 64, ...Buffer.alloc(32), ...bytes]);
const udp = (port: number, bytes: number[]): number[] => [
  200,
  1,
  ...word(port),
  ...word(8 + bytes.length),
  0,
  0,
  ...bytes,
];
const vxlan = (bytes: number[]): number[] => [8, 0, 0, 0, 0, 0, 1, 0, ...bytes];
const parse = (bytes: number[]) => parseSegment({ ...inner, bytes: Buffer.from(bytes) });

const tunnelled: [string, number[]][] = [
  ["VXLAN", ipv4(17, udp(4789, vxlan(frame)))],
  ["VXLAN on any port, over IPv6", ipv6(17, udp(6784, vxlan(frame)))],
  ["Geneve with options", ipv4(17, udp(6081, [2, 0, 0x65, 0x58, 0, 0, 1, 0, ...Buffer.alloc(8), ...frame]))],
  ["Geneve without Ethernet", ipv4(17, udp(6081, [0, 0, 8, 0, 0, 0, 1, 0, ...ip]))],
  ["VXLAN-GPE", ipv4(17, udp(4790, [12, 0, 0, 1, 0, 0, 1, 0, ...ip]))],
  ["IP in UDP", ipv4(17, udp(5555, ip))],
  ["IP-in-IP", ipv4(4, ip)],
  ["IPv4 in IPv6", ipv6(4, ip)],
  ["GRE with a key", ipv4(47, [0x20, 0, 0x65, 0x58, 0, 0, 0, 7, ...frame])],
  ["VXLAN in IP-in-IP", ipv4(4, ipv4(17, udp(8472, vxlan(frame))).slice(14))],
];

test.each(tunnelled)("a segment in %s is the same segment", (_, bytes) => {
  expect(parse(bytes)).toMatchObject({ to: "10.0.0.1:2181", checksum: "right" });
  expect(parse(bytes)).toEqual(parseSegment(inner));
});

test.each([
  ["ARP", ethernet(0x806, ip), "of other protocols"],
  ["ARP in VXLAN", ipv4(17, udp(4789, vxlan(ethernet(0x806, ip)))), "of other protocols"],
  ["ICMP", ipv4(1, ip), "of other protocols"],
  ["DNS", ipv4(17, udp(53, [8, 1, 1, 0, 0, 1, ...Buffer.alloc(30)])), "of other protocols"],
  ["IPsec", ipv4(50, ip), "in unknown or encrypted tunnels"],
  [
    "WireGuard",
    ipv4(17, udp(51820, [4, 0, 0, 0, ...Buffer.alloc(60, 0xa7)])),
    "in unknown or encrypted tunnels",
  ],
  ["MPLS", ethernet(0x8847, ip), "in unknown or encrypted tunnels"],
  ["a fragment", ipv4(6, ip, 0x2000), "in IP fragments"],
  ["a fragment of IPv6", ipv6(44, ip), "in IP fragments"],
  ["VXLAN cut to 96 bytes", tunnelled[0]![1].slice(0, 96), "with incomplete headers"],
])("%s has a fate", (_, bytes, fate) => expect(parse(bytes)).toBe(fate));

test("a packet that is cut or damaged anywhere throws nothing", async () => {
  const packets = fc.constantFrom(...tunnelled.map(([, bytes]) => bytes));
  await fc.assert(
    fc.property(packets, fc.nat(130), fc.nat(255), fc.nat(200), (bytes, at, byte, length) => {
      expect(parse(bytes.with(at % bytes.length, byte).slice(0, length))).toBeDefined();
    }),
    { numRuns: 5000 },
  );
});
