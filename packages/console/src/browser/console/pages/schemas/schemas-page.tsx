/** All subjects of the schema registry, with their latest version, their compatibility level and their topic. */
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Link } from "wouter";
import { type ApiResult, callApi } from "../../api.ts";
import { useMayChange } from "../../parts/change-dialog.tsx";
import { useConsole } from "../../parts/cluster-command.tsx";
import { useDetails } from "../../parts/details.ts";
import { Find } from "../../parts/find.tsx";
import { Heading } from "../../parts/heading.tsx";
import { useListView, wordFilter } from "../../parts/list-view.ts";
import { type Column, LongTable } from "../../parts/long-table.tsx";
import { Empty, ErrorNotice, Waiting } from "../../parts/notices.tsx";
import { schemaTypes, subjectPath, WithRegistry } from "./registry-parts.tsx";

type Summary = ApiResult<"summarizeSubjects">[number];
type Row = Pick<Summary, "name">;

const refreshMs = 10_000;
const byName = { by: "name", isDown: false };
const summarize = (subjects: string[], signal: AbortSignal) => callApi("summarizeSubjects", { subjects }, signal);

export function SchemasPage() {
  const hasRegistry = useConsole().data?.registryAddress != null;
  const mayChange = useMayChange();
  return (
    <>
      <Heading title="Schemas" about="A subject has the versions of the schema for the keys or the values of a topic.">
        {hasRegistry && mayChange && (
          <Link className="button main" href="/schemas/add">
            Register a schema
          </Link>
        )}
      </Heading>
      <WithRegistry>
        <Subjects />
      </WithRegistry>
    </>
  );
}

function Subjects() {
  const { data, error } = useQuery({
    queryKey: ["schemas", "subjects"],
    queryFn: () => callApi("listSubjects", {}),
    refetchInterval: refreshMs,
  });
  const view = useListView(byName, []);
  const { details, onShown } = useDetails(summarize);
  const rows = useMemo(
    () =>
      (data ?? [])
        .filter(wordFilter(view.find))
        .toSorted()
        .map((name) => ({ name })),
    [data, view.find],
  );
  const columns = useMemo(() => columnsWith(details), [details]);
  return (
    <>
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <Waiting what="the subjects" />}
      {data?.length === 0 && (
        <Empty title="There is no schema yet">
          <p>Producers register their schemas themselves. You can also register one here, or by a command:</p>
          <code>samsa schemas register orders-value order.avsc</code>
        </Empty>
      )}
      {data !== undefined && data.length > 0 && (
        <>
          <Find what="subjects" view={view} found={rows.length} all={data.length} />
          <LongTable label="Subjects" rows={rows} columns={columns} keyOf={({ name }) => name} onShown={onShown} />
        </>
      )}
    </>
  );
}

function columnsWith(details: ReadonlyMap<string, Summary>): readonly Column<Row>[] {
  const detail = (title: string, width: string, cell: Column<Summary>["cell"]): Column<Row> => ({
    ...{ title, width },
    cell({ name }) {
      const summary = details.get(name);
      return summary && cell(summary);
    },
  });
  return [
    { title: "Subject", width: "minmax(0, 3fr)", cell: ({ name }) => <Link href={subjectPath(name)}>{name}</Link> },
    detail("Type", "7rem", ({ schemaType }) => schemaTypes[schemaType]),
    detail("Version", "4rem", ({ version }) => version),
    detail("Compatibility", "13rem", ({ compatibility }) => compatibility),
    detail("Topic", "minmax(0, 2fr)", ({ topic }) => topic && <Link href={`/topics/${topic}`}>{topic}</Link>),
  ];
}
