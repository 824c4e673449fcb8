/** The list of stored tables. Each has a page like a view's. */

import { Link } from "wouter";
import type { ApiResult } from "../../api.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { ReadingNotice } from "../../parts/notices.tsx";
import { StatusWithReason } from "../../parts/status.tsx";
import { useApi } from "../../reading.ts";

type StoredTable = ApiResult<"listStoredTables">[number];

const refreshMs = 5000;

const columns: readonly TableColumn<StoredTable>[] = [
  {
    title: "Table",
    width: "minmax(0, 2fr)",
    cell: ({ name }) => <Link href={`/views/${nameToPathSegment(name)}`}>{name}</Link>,
  },
  { title: "State", width: "minmax(0, 4fr)", cell: ({ status }) => <StatusWithReason status={status} /> },
  { title: "Topic", width: "minmax(0, 3fr)", cell: ({ topic }) => topic },
  { title: "Set", width: "minmax(0, 1fr)", cell: ({ set }) => set },
];

export function StoredTables() {
  const reading = useApi("listStoredTables", {}, { refreshMs });
  const { data } = reading;
  if (reading.error === null && !data?.length) return null;
  return (
    <section aria-label="Stored tables">
      <h2 className="section">Stored tables</h2>
      <ReadingNotice of={reading} what="the stored tables" />
      {data && <VirtualizedTable label="Stored tables" rows={data} columns={columns} keyOf={({ name }) => name} />}
    </section>
  );
}
