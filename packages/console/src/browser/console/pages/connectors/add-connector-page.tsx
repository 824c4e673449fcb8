/** The page that creates a connector. */

import { Link } from "wouter";
import type { ApiResult } from "../../api.ts";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { useApi } from "../../reading.ts";
import { ConnectorForm } from "./connector-form.tsx";
import "./connectors.css";

type Plugin = ApiResult<"listConnectorPlugins">[number];

export function AddConnectorPage() {
  const [search, changeSearch] = useSearchParams();
  const plugin = search.get("connector") ?? "";
  const reading = useApi("listConnectorPlugins", {});
  const { data: plugins } = reading;
  return (
    <>
      <PageHeading title="Create a connector" about="Empty fields use the defaults.">
        <Link className="button" href="/connectors">
          Back to the connectors
        </Link>
      </PageHeading>
      <ReadingNotice of={reading} what="the kinds of connectors" />
      {plugins !== undefined && (
        <LabelledField title="Connector">
          <select
            className="field choice-of-connector"
            value={plugin}
            onChange={({ target }) => changeSearch((next) => next.set("connector", target.value))}
          >
            <option value="">Choose what to connect</option>
            <Plugins title="From other systems to topics" plugins={plugins} type="source" />
            <Plugins title="From topics to other systems" plugins={plugins} type="sink" />
          </select>
        </LabelledField>
      )}
      {plugin === "" && (
        <>
          <p>One command copies a whole database to other systems, and keeps the copies equal:</p>
          <ClusterCommandSnippet words={["connect", "copy", "shop", "postgres://app@db/shop", "--to", "tables"]} />
        </>
      )}
      {plugin !== "" && <ConnectorForm key={plugin} plugin={plugin} />}
    </>
  );
}

interface PluginsProps {
  readonly title: string;
  readonly plugins: readonly Plugin[];
  readonly type: string;
}

function Plugins({ title, plugins, type }: PluginsProps) {
  return (
    <optgroup label={title}>
      {plugins
        .filter((each) => each.type === type)
        .map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
    </optgroup>
  );
}
