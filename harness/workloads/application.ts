import { InputError } from "../../model/index.ts";
import type { Workload } from "./workload.ts";

/** How the traffic of `--app` or `--listen` is checked. Its clients are in `with-application.ts`. */
export const application: Workload = {
  name: "app",
  work() {
    throw new InputError("the workload app needs a command", "give it with --app");
  },
  isForeign: true,
};
