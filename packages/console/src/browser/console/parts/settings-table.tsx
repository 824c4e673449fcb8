/** The settings of a topic, a broker or a group: description, value, source, and whether a change needs a restart. */

import { useMemo, useState } from "react";
import type { ApiInput, ApiResult } from "../api.ts";
import { useApi } from "../reading.ts";
import { useCanModifyCluster } from "./change-dialog.tsx";
import { ChangeSetting } from "./change-setting.tsx";
import { FilterInput } from "./find.tsx";
import { createWordFilter, sortRows, useListFilterAndSort } from "./list-view.ts";
import { type TableColumn, VirtualizedTable } from "./long-table.tsx";
import { ReadingNotice } from "./notices.tsx";
import { formatConfigSource, formatConfigValue, isConfigOverridden } from "./settings.ts";

type Resource = ApiInput<"describeSettings">;
type Setting = ApiResult<"describeSettings">[number];

const refreshMs = 5000;
const ownFirst = { by: "own", isDown: true };
const noSettings: readonly Setting[] = [];

interface SettingsTableProps {
  readonly resource: Resource;
  /** Stops the updates, because the resource is about to be deleted. */
  readonly isStill?: boolean;
}

export function SettingsTable({ resource, isStill = false }: SettingsTableProps) {
  const { type, name } = resource;
  // Right after a change, a broker may still return the old value.
  const reading = useApi("describeSettings", { type, name }, { refreshMs: !isStill && refreshMs });
  const { data, refetch } = reading;
  const [changed, setChanged] = useState<Setting>();
  const mayChange = useCanModifyCluster();
  const view = useListFilterAndSort(ownFirst, []);
  const settings = data ?? noSettings;
  const rows = useMemo(() => {
    const matches = createWordFilter(view.find);
    const found = settings.filter((setting) => matches(`${setting.name} ${setting.documentation ?? ""}`));
    const byName = sortRows(found, (setting) => setting.name, view.sort.by === "name" && view.sort.isDown);
    return view.sort.by === "name" ? byName : sortRows(byName, (setting) => weightOf(setting, { type, name }), true);
  }, [settings, type, name, view.find, view.sort.by, view.sort.isDown]);
  const columns = useMemo(
    () => columnsWith({ type, name }, mayChange ? setChanged : undefined),
    [type, name, mayChange],
  );
  const notice = <ReadingNotice of={reading} what="the settings" />;
  if (data === undefined) return notice;
  return (
    <>
      {notice}
      <FilterInput what="settings" view={view} found={rows.length} all={settings.length} />
      <VirtualizedTable
        label="Settings"
        rows={rows}
        columns={columns}
        keyOf={(setting) => setting.name}
        sort={view.sort}
        sortBy={view.sortBy}
      />
      {changed !== undefined && (
        <ChangeSetting
          resource={resource}
          setting={changed}
          settings={settings}
          done={() => {
            setChanged(undefined);
            void refetch();
          }}
          close={() => setChanged(undefined)}
        />
      )}
    </>
  );
}

/** Sorts values that are set on this resource first, then those set elsewhere, then the defaults. */
function weightOf(setting: Setting, resource: Resource): number {
  if (isConfigOverridden(setting, resource)) return 2;
  return setting.source === "DEFAULT_CONFIG" ? 0 : 1;
}

function columnsWith(
  resource: Resource,
  change: ((setting: Setting) => void) | undefined,
): readonly TableColumn<Setting>[] {
  return [
    {
      title: "Setting",
      width: "minmax(0, 3fr)",
      sortName: "name",
      cell: (setting) => (
        <>
          {change === undefined || setting.isReadOnly ? (
            <code>{setting.name}</code>
          ) : (
            <button type="button" className="link" onClick={() => change(setting)}>
              <code>{setting.name}</code>
            </button>
          )}
          <p className="quiet small">{setting.documentation}</p>
        </>
      ),
    },
    {
      title: "Value",
      width: "minmax(0, 1.5fr)",
      cell: (setting) => (
        <>
          <code>{setting.isSensitive ? "hidden" : (setting.value ?? "not set")}</code>
          <p className="quiet small">{formatConfigValue(setting)}</p>
        </>
      ),
    },
    {
      title: "From",
      width: "minmax(0, 1fr)",
      sortName: "own",
      cell: (setting) => (
        <span className={isConfigOverridden(setting, resource) ? "mark good" : "quiet"}>
          {formatConfigSource(setting.source)}
        </span>
      ),
    },
    {
      title: "A change",
      width: "10.5rem",
      cell: ({ hasEffect, isReadOnly }) => {
        if (!hasEffect) return "has no effect";
        return isReadOnly ? "needs a restart" : "takes effect at once";
      },
    },
  ];
}
