import { getProperties } from "properties-file";

/** The settings in a zoo.cfg or a dynamic configuration. ZooKeeper reads them as Java properties, and trims them. */
export function parseZooCfg(text: string): ReadonlyMap<string, string> {
  return new Map(Object.entries(getProperties(text)).map(([name, value]) => [name.trim(), value.trim()]));
}
