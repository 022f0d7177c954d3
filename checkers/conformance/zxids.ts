import type { ZabZxid } from "../../model/zab/index.ts";

export function zxidOf(hex: string): ZabZxid {
  return [
    Number.parseInt(hex.slice(0, -8) || "0", 16),
    Number.parseInt(hex.length > 8 ? hex.slice(-8) : hex, 16),
  ];
}

export function later([epoch, counter]: ZabZxid, than: ZabZxid): boolean {
  return epoch > than[0] || (epoch === than[0] && counter > than[1]);
}

export function same(one: ZabZxid, other: ZabZxid): boolean {
  return one[0] === other[0] && one[1] === other[1];
}

export function showZxid([epoch, counter]: ZabZxid): string {
  return `${epoch}:${counter}`;
}
