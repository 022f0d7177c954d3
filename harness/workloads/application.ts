import { InputError } from "../../model/index.ts";
import type { BuiltInWorkload } from "./workload.ts";

/** How the traffic of `--node`, `--app` or `--listen` is checked. Its clients are in `with-application.ts`. */
export const application: BuiltInWorkload = {
  name: "app",
  work() {
    throw new InputError("the workload app needs a command", "give it with --node or --app");
  },
  isForeign: true,
};

/** A user's workload can only add its checks to a run whose clients are an application. */
export function asApplication({ name, checks = [] }: BuiltInWorkload): BuiltInWorkload {
  return { ...application, name, checks };
}
