import { expect, onTestFinished, test, vi } from "vitest";
import type { Fault } from "../../../model/fault.ts";
import type { ZnodeRequest } from "../../../model/index.ts";
import type { DockerEnsemble } from "./effect.ts";
import { reconfig } from "./membership.ts";

type Reconfig = Extract<ZnodeRequest, { op: "reconfig" }>;

/** An ensemble whose reconfigs and reads of the configuration can go wrong. s4 is its spare. */
class Ensemble {
  /** Each version of the configuration, with the ids of its members. */
  readonly versions: (readonly number[])[] = [[1, 2, 3]];
  /** These requests get no response, and wait in `late`. */
  holds: (request: Reconfig) => boolean = () => false;
  readonly late: Reconfig[] = [];
  /** This many reads show the version before the newest. */
  staleReads = 0;
  /** The members at each time when the spare was killed. */
  readonly membersAtKills: (readonly number[])[] = [];

  readonly view = {
    addresses: { hostsOf: (server: string) => [server] },
    member: (server: string) => ({
      plan: { id: Number(server.slice(1)) },
      killServer: async () => this.membersAtKills.push(this.members),
    }),
    awaitServing: async () => "serves",
    inTurn: (work: () => Promise<unknown>) => work(),
    requestAsAdmin: async (request: ZnodeRequest) => {
      if (request.op !== "reconfig") return { error: null, result: { data: this.#read() } };
      if (!this.holds(request)) return { error: this.commit(request) };
      this.late.push(request);
      return undefined;
    },
  } as unknown as DockerEnsemble;

  get members(): readonly number[] {
    return this.versions.at(-1)!;
  }

  commit({ joining, leaving, members, version }: Reconfig): string | null {
    if (version !== -1 && version !== this.versions.length) return "BadVersion";
    const named = [...(members ?? joining ?? "").matchAll(/server\.(\d+)=/g)].map(([, id]) => Number(id));
    const kept = members === null ? this.members.filter((id) => String(id) !== leaving) : [];
    this.versions.push([...new Set([...kept, ...named])].sort((a, b) => a - b));
    return null;
  }

  #read(): string {
    const version = this.versions.length - Number(this.staleReads-- > 0);
    const lines = this.versions[version - 1]!.map((id) => `server.${id}=s${id}:2888:3888:participant`);
    return [...lines, `version=${version.toString(16)}`].join("\n");
  }
}

/** Each look at the clock takes 8 s, so a change gets two attempts. */
async function expectGivingUp(change: () => Promise<void>): Promise<void> {
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += 8000));
  onTestFinished(() => clock.mockRestore());
  await expect(change()).rejects.toMatchObject({ code: "reconfig" });
  clock.mockRestore();
}

const faultOf = (leaving: readonly string[], joining: readonly string[]): Fault => ({
  kind: "reconfig",
  leaving,
  joining,
});

test.for<[string, Fault, (request: Reconfig) => boolean]>([
  ["the spare's entry", faultOf([], ["s4"]), () => true],
  ["a removal", faultOf(["s1"], []), () => true],
  ["a removal after the spare has joined", faultOf(["s1"], ["s4"]), ({ leaving }) => leaving !== null],
])("%s that was given up does not commit after the undo", async ([, fault, holds]) => {
  const ensemble = Object.assign(new Ensemble(), { holds });
  await expectGivingUp(() => reconfig.inject!(fault, ensemble.view));
  ensemble.holds = () => false;
  await reconfig.revert!(fault, ensemble.view);
  expect(ensemble.late.map((request) => ensemble.commit(request))).toEqual(["BadVersion", "BadVersion"]);
  expect(ensemble.members).toEqual([1, 2, 3]);
});

test.for<[string, Fault, number[][]]>([
  ["a removed server outside", faultOf(["s1"], []), []],
  ["a dead spare among the members", faultOf([], ["s4"]), [[1, 2, 3]]],
])("a stale read does not leave %s", async ([, fault, membersAtKills]) => {
  const ensemble = new Ensemble();
  await reconfig.inject!(fault, ensemble.view);
  ensemble.staleReads = 1;
  await reconfig.revert!(fault, ensemble.view);
  expect([ensemble.members, ensemble.membersAtKills]).toEqual([[1, 2, 3], membersAtKills]);
});

test("an undo that cannot commit fails and leaves the spare running, and the next one succeeds", async () => {
  const [ensemble, fault] = [new Ensemble(), faultOf(["s1"], ["s4"])];
  await reconfig.inject!(fault, ensemble.view);
  ensemble.holds = ({ leaving }) => leaving !== null;
  await expectGivingUp(() => reconfig.revert!(fault, ensemble.view));
  expect([ensemble.members, ensemble.membersAtKills]).toEqual([[1, 2, 3, 4], []]);
  ensemble.holds = () => false;
  await reconfig.revert!(fault, ensemble.view);
  expect([ensemble.members, ensemble.membersAtKills]).toEqual([[1, 2, 3], [[1, 2, 3]]]);
});
