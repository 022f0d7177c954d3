export {
  sequentialIds,
  versionIds,
  type IdSource,
  type TakerState,
  type UniqueIdsVariant,
} from "./decisions.ts";
export { uniqueIdsModel } from "./model.ts";
