/**
 * The placement of partitions as a picture: a row for each topic, a column for each broker, a box for each replica.
 * Leaders are filled, followers are outlined, and replicas out of sync are highlighted. Topics with problems come
 * first.
 */

import { coreOfBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { useMemo } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult, ReadApi } from "../../api.ts";
import { useRowDetails } from "../../parts/details.ts";
import { FilterInput } from "../../parts/find.tsx";
import { createWordFilter, useListFilterAndSort } from "../../parts/list-view.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { MissingDetailsNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { useApi } from "../../reading.ts";
import { type ReplicaPlacement, replicaStateLabels, replicasOnBroker, sortUnhealthyFirst } from "./placement.ts";
import { PageSection } from "./section.tsx";

type Listed = ApiResult<"listTopics">[number];
type Broker = ApiResult<"describeCluster">["brokers"][number];

const refreshMs = 5000;
/** The number of columns that fit on a screen. */
const brokersAtOnce = 8;
/** More boxes than this are unreadable. */
const boxesMax = 100;
const defaultSort = { by: "trouble", isDown: true };
const noTopics: readonly Listed[] = [];
const nameOf = ({ name }: Listed): string => name;
const describe = (topics: string[], read: ReadApi) => read("describeReplicas", { topics });

export function ReplicasSection({ brokers }: { readonly brokers: readonly Broker[] }) {
  const reading = useApi("listTopics", {}, { refreshMs });
  const view = useListFilterAndSort(defaultSort, []);
  const { details, error, onShown } = useRowDetails(describe);
  const [search, changeSearch] = useSearchParams();
  const from = Math.max(0, Math.min(brokers.length - 1, Number(search.get("from")) || 0));
  const shown = useMemo(() => brokers.slice(from, from + brokersAtOnce), [brokers, from]);
  const topics = reading.data ?? noTopics;
  const rows = useMemo(() => {
    const matches = createWordFilter(view.find);
    return sortUnhealthyFirst(topics.filter(({ name }) => matches(name)));
  }, [topics, view.find]);
  const columns = useMemo(() => columnsWith(shown, details), [shown, details]);
  const goTo = (first: string): void => changeSearch((next) => next.set("from", first));
  return (
    <PageSection title="Replicas" what="the topics" reading={reading}>
      {({ length }) =>
        length === 0 ? (
          <p className="quiet">There are no topics yet.</p>
        ) : (
          <>
            <MissingDetailsNotice error={error} />
            <Legend />
            <div className="find-line">
              <FilterInput what="topics" view={view} found={rows.length} all={topics.length} />
              {brokers.length > brokersAtOnce && (
                <select
                  className="field"
                  aria-label="Brokers shown"
                  value={from}
                  onChange={({ target }) => goTo(target.value)}
                >
                  {brokers.map(({ id }, index) =>
                    index % brokersAtOnce === 0 ? (
                      <option key={id} value={index}>
                        Brokers {id} to {brokers[Math.min(brokers.length, index + brokersAtOnce) - 1]?.id}
                      </option>
                    ) : null,
                  )}
                </select>
              )}
            </div>
            <VirtualizedTable
              label="Replicas of each topic on each broker"
              rows={rows}
              columns={columns}
              keyOf={nameOf}
              onShown={onShown}
            />
          </>
        )
      }
    </PageSection>
  );
}

function Legend() {
  return (
    <p className="legend quiet">
      Each box is a replica on that broker. <span className="replica leads">0</span> is the leader.{" "}
      <span className="replica follows">0</span> is an in-sync follower. <span className="replica behind">0</span> is
      not in sync. <span className="replica lost">0</span> has no leader.
    </p>
  );
}

function columnsWith(
  brokers: readonly Broker[],
  details: ReadonlyMap<string, { readonly partitions: readonly ReplicaPlacement[] }>,
): readonly TableColumn<Listed>[] {
  return [
    {
      title: "Topic",
      width: "minmax(10rem, 1.5fr)",
      cell: ({ name }) => <Link href={`/topics/${encodeURIComponent(name)}`}>{name}</Link>,
    },
    ...brokers.map(({ id, isServing }) => ({
      title: `${coreOfBroker(id) === 1 ? `Broker ${id}` : `Node ${nodeOfBroker(id)}, core ${coreOfBroker(id)}`}${isServing ? "" : " (offline)"}`,
      width: "minmax(0, 2fr)",
      cell: ({ name }: Listed) => <Boxes broker={id} partitions={details.get(name)?.partitions ?? []} />,
    })),
  ];
}

function Boxes({ broker, partitions }: { readonly broker: number; readonly partitions: readonly ReplicaPlacement[] }) {
  const replicas = replicasOnBroker(broker, partitions, boxesMax);
  if (replicas.shown.length === 0) return null;
  return (
    <ul className="replicas">
      {replicas.shown.map(({ partition, state }) => (
        <li
          key={partition}
          className={`replica ${state}`}
          title={`Partition ${partition} ${replicaStateLabels[state]}`}
        >
          {partition}
          <span className="hidden-text"> {replicaStateLabels[state]}</span>
        </li>
      ))}
      {replicas.more > 0 && <li className="quiet">and {formatCount(replicas.more)} more</li>}
    </ul>
  );
}
