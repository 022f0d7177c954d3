import { buildModel, type Counterexample, detailsOf } from "../../../checkers/models/index.ts";
import { nameOf, type Parameters } from "../../../model/index.ts";
import { zookeeperModel } from "../../../model/zookeeper/index.ts";
import type { ModelPicture } from "../../../results/index.ts";
import { castOf } from "./letters.ts";

/** The last state of a counterexample that `translate` has turned into steps. */
export function modelPicture(parameters: Parameters, counterexample: Counterexample): ModelPicture {
  const { pictures = [], finding } = detailsOf(buildModel(zookeeperModel, { parameters }), counterexample);
  const letters = [...castOf(parameters, counterexample).letters];
  return {
    picture: pictures.at(-1) ?? [],
    marked: finding?.marked ?? [],
    sentence: finding?.sentence ?? "",
    cast: Object.fromEntries(letters.map(([server, letter]) => [letter, nameOf(server)])),
  };
}
