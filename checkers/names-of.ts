import { inWords } from "../model/index.ts";

/** "s1", "s1 and s2", "s1, s2 and s3". */
export function namesOf(servers: readonly { readonly name: string }[]): string {
  return inWords(servers.map(({ name }) => name));
}
