// zabcheck run ./counter.ts --faults partition,kill --time 20s
import { createIfAbsent, type Check, type Workload } from "zabcheck/harness";

const path = "/counter";

/** The counter ends at the number of acknowledged increments, plus at most those whose outcome nobody knows. */
const nothingLost: Check = {
  name: "nothing-lost",
  run(history) {
    const own = history.filter(({ value }) => Object(value).path === path);
    const count = (end: string) => own.filter(({ f, type }) => f === "setData" && type === end).length;
    const last = own.findLast(({ f, type }) => f === "sync+getData" && type === "ok");
    if (last === undefined) return { name: this.name, verdict: "unknown", detail: "No final read." };
    const value = Number(Object(last.value).data);
    const holds = count("ok") <= value && value <= count("ok") + count("info");
    const detail = `${count("ok")} increments were acknowledged, and the counter is ${value}.`;
    return { name: this.name, verdict: holds ? "holds" : "violated", detail };
  },
};

export const counter: Workload = {
  name: "counter",
  variants: ["any-version"], // A bug that the check must find: --variant any-version
  setup: (session) => createIfAbsent(session, path, "0"),
  async work(worker) {
    const session = worker.session();
    while (await worker.pace()) {
      const read = await session.perform({ op: "getData", path });
      if (read.type !== "ok") continue;
      const { data, stat } = read.response.result;
      const version = worker.variant === "any-version" ? -1 : stat!.version;
      await session.perform({ op: "setData", path, data: String(Number(data) + 1), version });
    }
    await session.close();
  },
  async read(session) {
    await session.perform({ op: "getData", path }, { synced: true, final: true });
  },
  checks: [nothingLost],
};
