/** The page that changes the settings of a connector. */

import { Link } from "wouter";
import { PageHeading } from "../../parts/heading.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import { ConnectorForm } from "./connector-form.tsx";

export function EditConnectorPage() {
  const connector = resourceNameFromUrl();
  // Saving compares the connector with the settings that the form has started with.
  const reading = useApi("readConnector", { connector }, { refreshMs: false, startsEmpty: true });
  const { data } = reading;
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
      <ReadingNotice of={reading} what="its settings" />
      {data !== undefined && <ConnectorForm key={connector} plugin={data.plugin} edited={data} />}
    </>
  );
}
