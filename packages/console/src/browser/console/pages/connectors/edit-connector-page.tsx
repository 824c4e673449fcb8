/** The page that changes the settings of a connector. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { callApi } from "../../api.ts";
import { PageHeading } from "../../parts/heading.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";
import { ConnectorForm } from "./connector-form.tsx";

export function EditConnectorPage() {
  const connector = resourceNameFromUrl();
  const { data, error } = useQuery({
    queryKey: ["connector", connector],
    queryFn: () => callApi("readConnector", { connector }),
    // Saving compares the connector with the settings that the form has started with.
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  return (
    <>
      <PageHeading
        title={`Settings of ${connector}`}
        about="Empty fields use the defaults. The connector continues where it is."
      >
        <Link className="button" href="/connectors">
          Back to the connectors
        </Link>
      </PageHeading>
      {error !== null && <ErrorNotice error={error} />}
      {data === undefined && error === null && <LoadingNotice what="its settings" />}
      {data !== undefined && <ConnectorForm key={connector} plugin={data.plugin} edited={data} />}
    </>
  );
}
