import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import {
  type CodeCoverage,
  type Share,
  type TestedChange,
  coverageFiles,
  describeCode,
  percentOf,
  withNames,
} from "../../nightly/code-coverage.ts";
import type { Listing } from "../common/data.ts";
import { FileLink } from "../common/entry.tsx";
import { formatCount } from "../common/format.ts";
import { Data } from "../common/text.tsx";
import { Table } from "./table.tsx";

/** The tab "Code" has the others. */
const namesMax = 6;

/** In a few sentences: what has changed in a build, and whether that was tested. */
export function CodeSentences({ code }: { readonly code: CodeCoverage }): ComponentChild {
  return (
    <section class="code-sentences">
      <h2>
        The code of <Data text={code.where} />
      </h2>
      {describeCode(code).map((each) => (
        <p key={each.sentence}>
          <Data text={withNames(each, namesMax)} max={800} />
        </p>
      ))}
    </section>
  );
}

interface CodeProps {
  readonly code: CodeCoverage;
  readonly listing: Listing;
}

/** All that the summary says about one build's code. */
export function Code({ code, listing: { entry } }: CodeProps): ComponentChild {
  const { where, jobs, folder, hasHtml, comparison } = code;
  return (
    <section class="code-coverage">
      <h2>
        <Data text={`${where}: ${describeCode(code)[0]!.sentence}`} max={400} />
      </h2>
      <p class="note">
        JaCoCo has measured {plural(jobs, "job")}. Its reports:{" "}
        <FileLink id={entry.id} path={`${folder}/${coverageFiles.xml}`}>
          XML
        </FileLink>
        {hasHtml ? ", " : "; for HTML, give --sources."}
        {hasHtml ? (
          <FileLink id={entry.id} path={`${folder}/${coverageFiles.html}/index.html`}>
            HTML
          </FileLink>
        ) : null}
      </p>
      <div class="code-tables">
        {comparison.kind === "compared" && comparison.changed.length > 0 ? (
          <Changes changed={comparison.changed} since={comparison.with} />
        ) : null}
        <TitledTable
          title="Packages, without offline tools"
          head={["package", "lines", "branches", "size"]}
          rows={code.packages.map(({ name, lines, branches }) => [
            <Data key="name" text={name} />,
            <Bar key="lines" share={lines} />,
            <Bar key="branches" share={branches} />,
            plural(lines.total, "line"),
          ])}
        />
        <TitledTable
          title="The largest parts that no kept night has reached"
          head={["class or method", "size"]}
          rows={code.unreached.map(({ name, lines }) => [
            <Data key="name" text={name} />,
            plural(lines, "line"),
          ])}
        />
      </div>
    </section>
  );
}

interface ChangesProps {
  readonly changed: readonly TestedChange[];
  readonly since: string;
}

/** The least tested first. */
function Changes({ changed, since }: ChangesProps): ComponentChild {
  const tested = ({ hasRun, changedLines: { covered, total } }: TestedChange): number =>
    hasRun ? covered / Math.max(1, total) : -1;
  const rows = changed
    .toSorted((a, b) => tested(a) - tested(b))
    .map(({ name, isNew, hasRun, changedLines, interruptions }) => [
      <Data key="name" text={isNew ? `${name} (new)` : name} />,
      hasRun ? (
        <Bar key="lines" share={changedLines} label={`${changedLines.covered} of ${changedLines.total}`} />
      ) : (
        <b key="lines">never ran</b>
      ),
      interruptions === 0 ? "" : formatCount(interruptions),
    ]);
  return (
    <TitledTable
      title={`Changed since ${since}`}
      head={["method", "changed lines", "interruptions"]}
      rows={rows}
    />
  );
}

function Bar({ share, label }: { readonly share: Share; readonly label?: string }): ComponentChild {
  if (share.total === 0) return null;
  return (
    <>
      <meter value={share.covered} max={share.total} aria-hidden /> {label ?? percentOf(share)}
    </>
  );
}

function TitledTable({
  title,
  ...table
}: { readonly title: string } & Parameters<typeof Table>[0]): ComponentChild {
  return (
    <div>
      <h3>
        <Data text={title} />
      </h3>
      <Table {...table} />
    </div>
  );
}
