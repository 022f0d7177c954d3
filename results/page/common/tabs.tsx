import type { ComponentChild } from "preact";
import { setParameters } from "./route.ts";

/** One tab. Only the chosen one is drawn. */
export interface Tab {
  /** Its name in the address. */
  readonly name: string;
  readonly title: string;
  readonly content: () => ComponentChild;
}

/**
 * Tabs whose choice is a parameter of the address. The first one is the default. `aside` is shown beside
 * their titles.
 */
export function Tabs({
  tabs: given,
  parameter = "tab",
  parameters,
  aside,
}: {
  /** False leaves a tab out. */
  readonly tabs: readonly (Tab | false)[];
  readonly parameter?: string;
  readonly parameters: URLSearchParams;
  readonly aside?: ComponentChild;
}): ComponentChild {
  const tabs = given.filter((tab) => tab !== false);
  const chosenTab = tabs.find(({ name }) => name === parameters.get(parameter)) ?? tabs[0];
  if (chosenTab === undefined) return null;
  return (
    <>
      <div class="tab-strip">
        <div role="tablist">
          {tabs.map((tab) => (
            <button
              key={tab.name}
              type="button"
              role="tab"
              aria-selected={tab === chosenTab}
              onClick={() => setParameters({ [parameter]: tab === tabs[0] ? undefined : tab.name })}
            >
              {tab.title}
            </button>
          ))}
        </div>
        {aside}
      </div>
      <div
        key={chosenTab.name}
        class={`tab-panel tab-${chosenTab.name}`}
        role="tabpanel"
        aria-label={chosenTab.title}
        tabIndex={0}
      >
        {chosenTab.content()}
      </div>
    </>
  );
}
