import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hashOf, opaque, permute, servers, setOf } from "../../../../model/index.ts";
import { valuesOf } from "../testing/random-values.ts";
import { PermutedHashes } from "./fingerprints.ts";
import { symmetriesOf } from "./symmetry.ts";

it("gives the hashes of the permuted values", async () => {
  const identities = [servers(3, { symmetric: true })];
  const permutations = symmetriesOf(
    opaque({ name: "three", parameters: {}, identities, initial: [], actions: [] }),
  );
  const hashes = new PermutedHashes(permutations);
  await fc.assert(
    fc.property(valuesOf([0, "0", "<s1>", "<s2>", "<s3>", "/lock/<s1>"], ["x", "<s1>", "<s2>"]), (value) => {
      expect(hashes.hashesOf(value)).toEqual(permutations.map((each) => hashOf(permute(value, each))));
    }),
    { numRuns: 500 },
  );
});

it("counts an element whose hash is 0", () => {
  const element = 0x2c1b3c6d;
  expect(hashOf(element)).toEqual({ lo: 0, hi: 0 });
  expect(hashOf(setOf(1, element))).not.toEqual(hashOf(setOf(1)));
});
