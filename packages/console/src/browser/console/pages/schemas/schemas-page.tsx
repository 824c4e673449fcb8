/** All subjects of the schema registry, with their latest version, their compatibility level and their topic. */

import { useMemo } from "react";
import { Link } from "wouter";
import type { ApiResult, ReadApi } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { useRowDetails } from "../../parts/details.ts";
import { FilterInput } from "../../parts/find.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { createWordFilter, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { EmptyState, MissingDetailsNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { RequireRegistry, schemaTypeLabels, subjectPagePath } from "./registry-parts.tsx";

type Summary = ApiResult<"summarizeSubjects">[number];
type Row = Pick<Summary, "name">;

const refreshMs = 10_000;
const byName = { by: "name", isDown: false };
const summarize = (subjects: string[], read: ReadApi) => read("summarizeSubjects", { subjects });

export function SchemasPage() {
  const hasRegistry = useConsoleInfo().data?.registryAddress != null;
  const mayChange = useCanModifyCluster();
  return (
    <>
      <PageHeading
        title="Schemas"
        about="A subject has the versions of the schema for the keys or the values of a topic."
      >
        {hasRegistry && mayChange && (
          <Link className="button main" href="/schemas/add">
            Register a schema
          </Link>
        )}
      </PageHeading>
      <RequireRegistry>
        <Subjects />
      </RequireRegistry>
    </>
  );
}

function Subjects() {
  const reading = useApi("listSubjects", {}, { refreshMs });
  const { data } = reading;
  const view = useListFilterAndSort(byName, []);
  const { details, error, onShown } = useRowDetails(summarize);
  const rows = useMemo(
    () =>
      (data ?? [])
        .filter(createWordFilter(view.find))
        .toSorted()
        .map((name) => ({ name })),
    [data, view.find],
  );
  const columns = useMemo(() => columnsWith(details), [details]);
  return (
    <>
      <ReadingNotice of={reading} what="the subjects" />
      <MissingDetailsNotice error={error} />
      {data?.length === 0 && (
        <EmptyState title="There is no schema yet">
          <p>Producers register their schemas themselves. You can also register one here, or by a command:</p>
          <code>samsa schemas register orders-value order.avsc</code>
        </EmptyState>
      )}
      {data !== undefined && data.length > 0 && (
        <>
          <FilterInput what="subjects" view={view} found={rows.length} all={data.length} />
          <VirtualizedTable
            label="Subjects"
            rows={rows}
            columns={columns}
            keyOf={({ name }) => name}
            onShown={onShown}
          />
        </>
      )}
    </>
  );
}

function columnsWith(details: ReadonlyMap<string, Summary>): readonly TableColumn<Row>[] {
  const detail = (title: string, width: string, cell: TableColumn<Summary>["cell"]): TableColumn<Row> => ({
    title,
    width,
    cell({ name }) {
      const summary = details.get(name);
      return summary && cell(summary);
    },
  });
  return [
    { title: "Subject", width: "minmax(0, 3fr)", cell: ({ name }) => <Link href={subjectPagePath(name)}>{name}</Link> },
    detail("Type", "7rem", ({ schemaType }) => schemaTypeLabels[schemaType]),
    detail("Version", "4rem", ({ version }) => version),
    detail("Compatibility", "13rem", ({ compatibility }) => compatibility),
    detail("Topic", "minmax(0, 2fr)", ({ topic }) => topic && <Link href={`/topics/${topic}`}>{topic}</Link>),
  ];
}
