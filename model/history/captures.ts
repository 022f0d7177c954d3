const magicNumbers = ["a1b2c3d4", "d4c3b2a1", "a1b23c4d", "4d3cb2a1", "0a0d0d0a"];

/**
 * True if a file with this beginning is a packet capture: pcap with µs or ns in either byte order, or pcapng.
 */
export function isCapture(beginning: Uint8Array): boolean {
  const hex = [...beginning.subarray(0, 4)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  return magicNumbers.includes(hex);
}
