import { applicationName } from "../../model/history/index.ts";
import { fieldsOf } from "../../model/json.ts";

/** The options of a run, whether a user has just given them or a manifest has stored them. */
type Options = { readonly [name: string]: unknown };

/** True if the run has nodes of `--node` or `--node-image`. */
export function hasNamedNodes({ nodes, nodeImages }: Options): boolean {
  return (nodes ?? nodeImages) !== undefined;
}

/** True if the clients are an unmodified application: named nodes, `--app`, or whoever connects to `--listen`. */
export function hasApplication(spec: Options): boolean {
  return hasNamedNodes(spec) || (spec["app"] ?? spec["listen"]) !== undefined;
}

/** The nodes that the run starts, in the order of their workers. */
export function nodeNamesOf({ nodes, nodeImages, app }: Options): readonly string[] {
  const named = Object.keys({ ...fieldsOf(nodes as never), ...fieldsOf(nodeImages as never) });
  return app === undefined ? named : [...named, applicationName];
}
