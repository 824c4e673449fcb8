/** Which records are saved or copied: all that match the search, or the newest of them. */

import { useState } from "react";
import type { RecordSelection } from "../../../../../server/selection/selected-records.ts";
import { ErrorNotice } from "../../../parts/notices.tsx";
import { useApi } from "../../../reading.ts";
import { formatTime } from "../format-time.ts";
import { type RecordSearch, toSearchRequest } from "../search/search-query.ts";
import { searchStartInput } from "../search/use-search.ts";
import type { TopicUrlState } from "../use-topic-address.ts";

interface ChosenRecordsOptions {
  readonly topic: string;
  /** The shown ones. */
  readonly partitions: readonly number[];
  readonly address: TopicUrlState;
}

const defaultCount = 1000;
const countMax = 1_000_000;

/** Returns the selection for the server, when it is known, and the fields that change it. */
export function useRecordSelection({ topic, partitions, address: { at, search } }: ChosenRecordsOptions) {
  const [newest, setNewest] = useState<number>();
  const [isWhole, setWhole] = useState(search === undefined);
  const position = isWhole ? "start" : at;
  const { data: from, error } = useApi("findPositions", searchStartInput(topic, position, partitions), {
    startsEmpty: true,
  });
  const selection: RecordSelection | undefined = from && {
    topic,
    from: [...from],
    ...toSearchRequest(search, position),
    ...(newest !== undefined && { newest }),
  };
  const fields = (
    <fieldset className="chosen-records">
      <legend>{search === undefined ? "Records" : <SearchInWords search={search} />}</legend>
      <label>
        <input type="radio" checked={newest === undefined} onChange={() => setNewest(undefined)} /> All
      </label>
      <label>
        <input type="radio" checked={newest !== undefined} onChange={() => setNewest(defaultCount)} /> The newest{" "}
        <input
          className="field small"
          type="number"
          min={1}
          max={countMax}
          aria-label="How many"
          value={newest ?? defaultCount}
          onChange={({ currentTarget: { valueAsNumber: count } }) =>
            setNewest(Math.max(1, Math.min(countMax, Math.floor(count) || 1)))
          }
        />
      </label>
      {typeof at === "object" && !("partition" in at) && (
        <label>
          <input type="checkbox" checked={!isWhole} onChange={() => setWhole(!isWhole)} /> Only from{" "}
          {"time" in at ? formatTime(at.time) : `offset ${at.offset}`} on
        </label>
      )}
      {error !== null && <ErrorNotice error={error} />}
    </fieldset>
  );
  return { selection, fields };
}

function SearchInWords({ search: { kind, text } }: { readonly search: RecordSearch }) {
  return (
    <>
      Records {kind === "fields" ? "with" : kind === "key" ? "whose key has" : "that have"} <code>{text}</code>
    </>
  );
}
