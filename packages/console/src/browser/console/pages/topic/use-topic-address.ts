/** Reads the state of a topic's page from its URL, and writes it back. */
import { useCallback, useMemo, useState } from "react";
import { useSearchParams } from "../../parts/search-params.ts";
import {
  type AddressParts,
  formatLogPosition,
  parseLogPosition,
  parsePartitions,
  parseRecord,
  type RecordLocation,
} from "./address.ts";
import { goBack, historyEntryFor, isUndoneByBack } from "./back-button.ts";
import type { LogPosition } from "./records-in-view.ts";
import { parseSearch, type Search } from "./search-query.ts";

export interface TopicAddress {
  /** Where the list of messages starts. */
  readonly at: LogPosition;
  /** Counts navigations, including those to the same position. */
  readonly visits: number;
  /** As written in the URL; undefined for all partitions. */
  readonly filter: string | undefined;
  readonly partitions: ReadonlySet<number> | undefined;
  readonly opened: RecordLocation | undefined;
  readonly search: Search | undefined;
  /** Whether the log is shown as a picture. */
  readonly isLogOpen: boolean;
  readonly goTo: (place: LogPosition) => void;
  /** Undefined and "" remove a parameter from the URL. */
  readonly change: (parts: AddressParts) => void;
}

export function useTopicAddress(): TopicAddress {
  const [address, changeAddress] = useSearchParams();
  const [visits, setVisits] = useState(0);
  const opened = parseRecord(address.get("record"));
  const [text, where] = [address.get("find"), address.get("in")];
  // A link to a record shows the list around it until the user navigates elsewhere.
  const [linked] = useState<LogPosition>(opened ?? "end");
  const change = useCallback<TopicAddress["change"]>(
    (parts) => {
      if (isUndoneByBack(parts)) return goBack();
      changeAddress((next) => {
        for (const [name, value] of Object.entries(parts)) {
          if (value) next.set(name, value);
          else next.delete(name);
        }
      }, historyEntryFor(parts));
    },
    [changeAddress],
  );
  const goTo = useCallback(
    (place: LogPosition) => {
      change({ at: formatLogPosition(place), find: undefined, in: undefined });
      setVisits((before) => before + 1);
    },
    [change],
  );
  return {
    at: address.has("at") ? parseLogPosition(address.get("at")) : linked,
    visits,
    filter: address.get("partitions") ?? undefined,
    partitions: parsePartitions(address.get("partitions")),
    opened,
    search: useMemo(() => parseSearch(text, where), [text, where]),
    isLogOpen: address.get("log") === "open",
    goTo,
    change,
  };
}
