/** Looks up a key in a store. The store and the key are in the URL. */
import { useState } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult, FeedInput } from "../../api.ts";
import { useFeed } from "../../live.ts";
import { LabelledField } from "../../parts/labelled.tsx";
import { ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { ScrollableTable } from "../cluster/section.tsx";
import { formatRecordLocation } from "../topic/address.ts";
import { formatTime, formatWindow } from "../topic/format-time.ts";

interface StoreLookupProps extends Pick<ApiResult<"describeApplication">, "stores"> {
  readonly group: string;
}

export function StoreLookup({ group, stores }: StoreLookupProps) {
  const [search, changeSearch] = useSearchParams();
  const [lookups, setLookups] = useState(0);
  const [store, key] = [search.get("store"), search.get("key") ?? ""];
  return (
    <>
      <h2 className="section" id="stores">
        Stores
      </h2>
      <form
        className="choice store-lookup"
        onSubmit={(event) => {
          event.preventDefault();
          const fields = new FormData(event.currentTarget);
          changeSearch((next) => {
            for (const name of ["store", "key"]) next.set(name, String(fields.get(name) ?? ""));
          });
          setLookups(lookups + 1);
        }}
      >
        <LabelledField title="Store">
          <select key={store} className="field" name="store" defaultValue={store ?? undefined}>
            {stores.map(({ name, refusal }) => (
              <option key={name} value={name}>
                {name}
                {refusal !== null && " (no lookups)"}
              </option>
            ))}
          </select>
        </LabelledField>
        <LabelledField title="Key">
          <input key={store} className="field" name="key" placeholder="any key" defaultValue={key} />
        </LabelledField>
        <button type="submit" className="button main">
          Look up
        </button>
      </form>
      {store !== null && <Rows key={lookups} lookup={{ group, store, ...(key !== "" && { key }) }} />}
    </>
  );
}

function Rows({ lookup }: { readonly lookup: FeedInput<"storeRows"> }) {
  const { data: state, error } = useFeed("storeRows", lookup);
  if (error !== null) return <ErrorNotice error={error} />;
  if (state === undefined) return <LoadingNotice what="the store" />;
  if ("read" in state)
    return (
      <p className="quiet">
        Read {formatCount(state.read)} of {formatCount(state.total)} changes …
      </p>
    );
  const { topic, rows, isComplete } = state;
  if (rows.length === 0)
    return <p role="status">The store has no {lookup.key === undefined ? "rows" : `row for ${lookup.key}`}.</p>;
  const hasWindows = rows.some(({ startMs }) => startMs !== undefined);
  return (
    <>
      <ScrollableTable label="Rows">
        <thead>
          <tr>
            <th>Key</th>
            {hasWindows && <th>Window</th>}
            <th>Value</th>
            <th>Timestamp</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={`${row.partition} ${row.offset}`}>
              <td className="stored">{row.key}</td>
              {hasWindows && <td>{formatWindow(row)}</td>}
              <td className="stored">{row.value ?? <span className="absent">deleted</span>}</td>
              <td>
                <Link
                  href={`/topics/${encodeURIComponent(topic)}?at=${formatRecordLocation(row)}&record=${formatRecordLocation(row)}`}
                >
                  {formatTime(row.timestamp)}
                </Link>
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
      {!isComplete && <p className="quiet">The store may have more rows than these {formatCount(rows.length)}.</p>}
    </>
  );
}
