/**
 * Divides the single state store of a consistent view into sections, so that the input positions and the operators'
 * state are committed together. The first byte of a key names the section, and each operator has its own section.
 */
import { bytes } from "@samsa/streams";
import type { StoreDefinition, StoreRows } from "@samsa/streams/internals";
import type { PageStorage } from "../../../storage/stores/operator-store.ts";

export const sharedStoreName = "state";

/** The operators follow in the order of `storeNames`. */
export const sections = { positions: 0, undo: 1, handover: 6, history: 8, backlogs: 12, firstOperator: 16 } as const;

/** Only closed segments are compacted, so segments should be small. Some hosted clusters refuse a smaller size. */
export const smallSegments: Readonly<Record<string, string>> = { "segment.bytes": "52428800" };

export const sharedStoreDefinition: StoreDefinition = {
  key: bytes,
  value: bytes,
  changelog: { cleanup: "compact" },
  // The rows of one kind in a section are one group.
  groupBytes: (key) => Math.min(key.length, 2),
  open: (context) => context,
};

/** In a store of several tables and views, each member's keys begin with this many bytes of a hash of its id. */
export const memberPrefixBytes = 8;

export const memberStoreDefinition: StoreDefinition = { ...sharedStoreDefinition, groupBytes: () => memberPrefixBytes };

type StoreRow = ReturnType<StoreRows["between"]>[number];

export function openSection({ rows, writeChange }: PageStorage, section: number | Buffer): PageStorage {
  const prefix = typeof section === "number" ? Buffer.of(section) : section;
  const outer = (key: Buffer): Buffer => Buffer.concat([prefix, key]);
  const inner = ([key, row]: StoreRow): StoreRow => [key.subarray(prefix.length), row];
  return {
    writeChange: (key, value, timestamp) => writeChange(outer(key), value, timestamp),
    rows: {
      get: (key, spare) => rows.get(outer(key), spare),
      set: (key, row) => rows.set(outer(key), row),
      between: (first, last, countMax) => rows.between(outer(first), outer(last), countMax).map(inner),
      lastBetween(first, last) {
        const found = rows.lastBetween(outer(first), outer(last));
        return found && inner(found);
      },
    },
  };
}
