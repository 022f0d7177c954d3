import type { ComponentChild } from "preact";
import type { Verdict } from "../../../../checkers/verdicts/verdict.ts";
import type { ElectionOptions } from "../../../../checkers/histories/applications/index.ts";
import { fieldsOf, type Finding } from "../../../../model/index.ts";
import { exclusion, oneLeader } from "../../../../model/recipes/index.ts";
import { isAboutElection, type Storyboard } from "../../../election/index.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { StatePicture } from "../../common/state-picture.tsx";
import { Panes, stepOf } from "../../workspace/panes.tsx";
import type { DiagramRow } from "../../workspace/path.ts";
import type { History } from "../history/history.ts";

interface Props {
  /** What was seen. It ends the steps. */
  readonly sentence: string;
  readonly parameters: URLSearchParams;
}

/** True if `Counterexample` can show this finding: it and the verdicts are about an election or a lock. */
export function hasCounterexample(finding: Finding, verdicts: readonly Verdict[]): boolean {
  const isElection = verdicts.some(({ name }) => name === oneLeader.name || name === exclusion.name);
  return isElection && isAboutElection(finding);
}

/** The election that the user has named in an application's traffic, if any. */
export function applicationIn(verdicts: readonly Verdict[]): ElectionOptions | undefined {
  const { election, hasAllRequests, clockErrorMs } = fieldsOf(
    verdicts.find(({ name }) => name === oneLeader.name)?.evidence,
  );
  if (typeof election !== "string") return undefined;
  return {
    election,
    hasAllRequests: hasAllRequests === true,
    clockErrorMs: typeof clockErrorMs === "number" ? clockErrorMs : undefined,
  };
}

/** A violation of an election or a lock, drawn like the counterexample of its model. */
export function Counterexample({
  history,
  finding,
  verdicts,
  ...props
}: Props & {
  readonly history: History;
  readonly finding: Finding;
  readonly verdicts: readonly Verdict[];
}): ComponentChild {
  const loaded = useLoaded(
    () => history.file.storyboard(finding, applicationIn(verdicts)),
    [history, finding],
  );
  return (
    <Show loaded={loaded} what="the steps">
      {(board) => <Loaded board={board} {...props} />}
    </Show>
  );
}

function Loaded({ board, sentence, parameters }: Props & { readonly board: Storyboard }): ComponentChild {
  const { frames, marked } = board;
  const step = stepOf(frames.length - 1, parameters);
  const rows: DiagramRow[] = frames.map((_, index) => ({ step: index }));
  rows.push({ remark: `${sentence}.`, tone: "bad" });
  const content = (): ComponentChild => (
    <>
      <StatePicture
        picture={frames[step]!.picture}
        before={frames[step - 1]?.picture}
        marked={step === frames.length - 1 ? marked : []}
      />
      <p class="sources">{frames[step]!.title}. The znodes are those that the clients have seen.</p>
    </>
  );
  const tabs = [{ name: "picture", title: step === 0 ? "Before" : `After step ${step}`, content }];
  return <Panes board={board} rows={rows} parameters={parameters} tabs={tabs} />;
}
