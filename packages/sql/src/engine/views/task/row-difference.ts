/**
 * Finds the records that a replaced view must publish when it takes over its topic (`handover.ts`). For each key, the
 * store holds a digest of the value in the topic, and the value that the next version has computed. Only the keys where
 * the two differ are published.
 */

import { hash } from "node:crypto";
import { nullKeyHeaderName, toBufferView, typesHeaderName } from "@samsa/values";
import { groupPrefix, type OperatorStore } from "../../../storage/stores/operator-store.ts";
import { compareKeys } from "../../../storage/stores/sort-keys.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import { nullDocumentsIn } from "../../records/null-documents.ts";
import type { RecordHeader } from "../../records/row-reader.ts";
import type { ViewRecordFormat } from "../view-records.ts";

export interface ComparedRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

interface Change {
  readonly key: Buffer;
  readonly hasNullKey: boolean;
  /** The digest of the value in the topic. Undefined means unchanged, and null means that there is no row. */
  digest?: string | null;
  /** The value of the next version. */
  value?: Buffer | null;
  timestamp?: number;
  nullDocuments?: string | null;
}

type Entry = readonly [
  key: Uint8Array,
  hasNullKey: boolean,
  digest: string | null,
  value: Uint8Array | null,
  timestamp?: number | null,
  nullDocuments?: string | null,
];

/** Changes are sorted in batches of this size before they are stored, so that a batch reads each block once. */
const changesBytesMax = 16 * 1024 * 1024;
const changeOverheadBytes = 300;
const digestLength = 22;

export class RowDifference {
  readonly #store: OperatorStore;
  readonly #format: ViewRecordFormat;
  readonly #changes = new Map<string, Change>();
  #changesBytes = 0;

  constructor(store: OperatorStore, format: ViewRecordFormat) {
    this.#store = store;
    this.#format = format;
  }

  addPublished(record: ComparedRecord): void {
    this.#changeOf(record).digest = digestOf(record);
  }

  addComputed(record: ComparedRecord, timestamp: number): void {
    const change = this.#changeOf(record);
    change.value = record.value;
    change.timestamp = timestamp;
    change.nullDocuments = nullDocumentsIn(record.headers) ?? null;
  }

  *save(): Work {
    for (const [name, change] of [...this.#changes].sort(([one], [other]) => compareKeys(one, other))) {
      const stored = this.#store.get(name) as Entry | undefined;
      const { key, hasNullKey, digest = stored?.[2] ?? null, value = stored?.[3] ?? null } = change;
      const { nullDocuments = stored?.[5] ?? null } = change;
      const timestamp = change.timestamp ?? stored?.[4] ?? null;
      yield this.#store.put(
        name,
        (digest ?? value) === null
          ? undefined
          : ([key, hasNullKey, digest, value, timestamp, nullDocuments] satisfies Entry),
      );
    }
    this.#changes.clear();
    this.#changesBytes = 0;
    this.#store.save();
  }

  /**
   * Removes the saved keys. Yields a record for each key that differs, or else undefined. A deletion gets `newestMs`.
   */
  *take(newestMs: number): Generator<(ComparedRecord & { readonly timestamp: number }) | undefined, void, undefined> {
    for (const [name, entry] of this.#store.scan("\x01", "")) {
      const [key, hasNullKey, digest, value, timestamp, nullDocuments] = entry as Entry;
      const record = {
        key: toBufferView(key),
        value: value && toBufferView(value),
        headers: this.#format.headersFor(hasNullKey, nullDocuments ?? undefined),
        timestamp: timestamp ?? newestMs,
      };
      this.#store.put(name, undefined);
      yield digestOf(record) === digest ? undefined : record;
    }
  }

  #changeOf({ key, value, headers }: ComparedRecord): Change {
    if (this.#changesBytes > changesBytesMax) for (const _ of this.save());
    // The length comes first, so numbers keep their order.
    const name = groupPrefix(key.toString("latin1"));
    const change = this.#changes.get(name) ?? {
      key,
      hasNullKey: headers.some((each) => each.key === nullKeyHeaderName),
    };
    this.#changes.set(name, change);
    this.#changesBytes += changeOverheadBytes + key.length + (value?.length ?? 0);
    return change;
  }
}

/** Covers the types, because the same JSON can be a number or a time. Also covers which nulls are JSON documents. */
function digestOf({ value, headers }: ComparedRecord): string | null {
  if (value === null) return null;
  const types = headers.find(({ key }) => key === typesHeaderName)?.value;
  const parts = [types, nullDocumentsIn(headers)].flatMap((part) => (part ? Buffer.from(part) : []));
  return hash("sha256", Buffer.concat([...parts, value]), "base64").slice(0, digestLength);
}
