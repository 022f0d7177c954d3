// oxlint-disable-next-line import/no-unassigned-import -- It must run before any schema is made.
import "./no-eval.ts";
import { render, type ComponentChild } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { hrefOf, hrefOfEntry } from "../common/data.ts";
import { Problem } from "../common/problem.tsx";
import { parseRoute, useRoute } from "../common/route.ts";
import { store } from "../common/store.ts";
import { views } from "./views.ts";
import "../common/base.css";
import "../common/theme.css";

/** A self-contained file begins with its own entry. */
const ownRoute = store.ownEntry === undefined ? undefined : parseRoute(hrefOfEntry(store.ownEntry));

function Page(): ComponentChild {
  const route = useRoute();
  const { view, path } = route.view === "" ? (ownRoute ?? route) : route;
  const View = views[view];
  return (
    <>
      <nav class="bar">
        <a href={hrefOf("")} aria-current={view === "" ? "page" : undefined}>
          zabcheck
        </a>
        {store.kind === "inlined" ? null : <a href={hrefOf("")}>all results</a>}
        <a href={hrefOf("explore")}>explore a model</a>
        <span role="status">
          <Connection />
        </span>
      </nav>
      <main id="main">
        {View === undefined ? (
          <Problem title="There is no page at this address.">
            <a href={hrefOf("")}>Go to the list of results.</a>
          </Problem>
        ) : (
          // Each address gets a new view, so that no state remains from the previous one.
          <ErrorBoundary key={`${view}/${path}`}>
            <View path={path} parameters={route.parameters} />
          </ErrorBoundary>
        )}
      </main>
    </>
  );
}

/** Says when the server is gone. A new one has another token. */
function Connection(): ComponentChild {
  const [isLost, setLost] = useState(false);
  useEffect(() => store.followConnection(setLost), []);
  return isLost ? (
    <span class="lost">
      zabcheck serve does not respond. To continue, open the address that it prints next.
    </span>
  ) : null;
}

/** Shows a view's error in place of the view, so that the rest of the page keeps working. */
function ErrorBoundary({ children }: { readonly children: ComponentChild }): ComponentChild {
  const [error, again] = useErrorBoundary();
  if (error === undefined) return children;
  return (
    <Problem title="This view has failed. That is a bug in zabcheck." error={error}>
      <button type="button" onClick={again}>
        Try again
      </button>
    </Problem>
  );
}

render(<Page />, document.querySelector("#page")!);
