/** All details of one record. */
import { Fragment } from "react";
import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import type { RecordDto } from "../../../../../server/records/to-record-dto.ts";
import { formatBytes, formatCount } from "../../../../look/format.ts";
import { CopyButton } from "../../../parts/copy-button.tsx";
import { formatRecordLocation } from "../address.ts";
import { formatTimeWithMillis } from "../format-time.ts";
import { BytesView } from "../values/bytes-view.tsx";
import { TextWithControlCharacters } from "../values/marked-text.tsx";
import { BytesPreviewLine } from "../values/preview.tsx";
import { markControlCharacters } from "../values/record-text.ts";
import { decodeBase64, decodeUtf8, guessDisplayFormat } from "../values/value-kinds.ts";
import { recordDownloadUrl } from "./record-address.ts";
import { RowChangeDetails } from "./row-change.tsx";

interface RecordDetailsProps {
  readonly topic: string;
  readonly record: RecordDto;
  readonly close: () => void;
  /** Scrolls the list to the record; undefined if the list already shows it. */
  readonly seek: (() => void) | undefined;
  /** Lists all records with that key. */
  readonly findKey: (key: string) => void;
  /** Undefined if the console is read-only. */
  readonly writeAgain: (() => void) | undefined;
}

const previewedBytesMax = 256;

export function RecordDetails({ topic, record, close, seek, findKey, writeAgain }: RecordDetailsProps) {
  const { partition, offset, timestamp, timestampType, key, value, headers, headerCount } = record;
  const address = recordDownloadUrl(topic, record);
  const keyText = formatKey(key);
  return (
    <aside className="panel record-details" aria-label="The record">
      <div className="record-details-head">
        <h2>
          Partition {partition}, offset {formatCount(offset)}
        </h2>
        <CopyButton text={() => linkTo(record)} label="Copy link to this record">
          Copy link
        </CopyButton>
        <button type="button" className="button small" aria-label="Close the record" onClick={close}>
          ✕
        </button>
      </div>
      <p>
        {formatTimeWithMillis(timestamp)}{" "}
        <span className="quiet small">
          {timestamp >= 0 && timestamp}
          {timestampType === "append" && ", set by the broker"}
        </span>
      </p>
      <div className="actions">
        {keyText !== undefined && (
          <button type="button" className="button small" onClick={() => findKey(keyText)}>
            Find all with key{" "}
            <code>
              <TextWithControlCharacters parts={markControlCharacters(keyText)} />
            </code>
          </button>
        )}
        {seek !== undefined && (
          <button type="button" className="button small" onClick={seek}>
            Show in context
          </button>
        )}
        {writeAgain !== undefined && (
          <button type="button" className="button small" onClick={writeAgain}>
            Edit and resend …
          </button>
        )}
      </div>
      {record.change && <RowChangeDetails change={record.change} at={{ topic, partition, offset }} />}
      {/* The key resets the chosen type for each record. */}
      <BytesView
        key={`value ${formatRecordLocation(record)}`}
        title="Value"
        bytes={value}
        missing={key === null ? "null" : "null: a tombstone, which deletes the key where the topic is compacted"}
        address={`${address}/value`}
      />
      <BytesView
        key={`key ${formatRecordLocation(record)}`}
        title="Key"
        bytes={key}
        missing="no key"
        address={`${address}/key`}
      />
      <section className="bytes">
        <h3>
          {headerCount === 0 ? "No headers" : `${formatCount(headerCount)} header${headerCount === 1 ? "" : "s"}`}
        </h3>
        <dl>
          {headers.map(({ name, value: bytes }, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a name may come several times, and headers never move
            <Fragment key={at}>
              <dt>
                <TextWithControlCharacters parts={markControlCharacters(name)} />
              </dt>
              <dd>
                <BytesPreviewLine bytes={bytes} missing="null" />{" "}
                {bytes !== null && isLong(bytes) && <a href={`${address}/header/${at}`}>{formatBytes(bytes.size)}</a>}
              </dd>
            </Fragment>
          ))}
        </dl>
        {headerCount > headers.length && <p className="quiet">The first {headers.length} are shown.</p>}
      </section>
    </aside>
  );
}

/** Whether the bytes do not fit on one line. */
function isLong({ size }: BytesPreview): boolean {
  return size > previewedBytesMax;
}

/** Returns undefined if the key is not text, or too long to search for. */
function formatKey(key: BytesPreview | null): string | undefined {
  if (key === null || key.size === 0 || isLong(key)) return undefined;
  const bytes = decodeBase64(key.base64);
  const kind = guessDisplayFormat(bytes);
  return kind === "text" || kind === "json" ? decodeUtf8(bytes) : undefined;
}

function linkTo(record: RecordDto): string {
  return `${location.origin}${location.pathname}?record=${formatRecordLocation(record)}`;
}
