/** The bytes of a key, a value or a header, decoded with the detected type or the one that the user has chosen. */

import { useMemo, useState } from "react";
import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import { formatBytes, formatCount } from "../../../../look/format.ts";
import { downloadRecordPart } from "../../../api.ts";
import { CopyButton } from "../../../parts/copy-button.tsx";
import { formatWindow } from "../format-time.ts";
import { type JsonToken, tokenizeJson } from "./json-text.ts";
import { TextWithControlCharacters } from "./marked-text.tsx";
import { decodeTextParts, markControlCharacters } from "./record-text.ts";
import {
  type DisplayFormat,
  decodeBase64,
  decodeNumberAsText,
  decodeUtf8,
  displayFormatLabels,
  formatHexDump,
  guessDisplayFormat,
  possibleDisplayFormats,
} from "./value-kinds.ts";

interface BytesViewProps {
  readonly title: string;
  readonly bytes: BytesPreview | null;
  /** The text that is shown for null. */
  readonly missing: string;
  /** The URL of the complete bytes. */
  readonly address: string;
}

/** Browsers are slow to lay out longer text. */
const shownBytesMax = 512 * 1024;
/** JSON with more tokens is formatted, but not coloured. */
const colouredTokensMax = 20_000;

/** What the server has read by the value's schema is there besides the bytes. */
type Reading = DisplayFormat | "schema";
const encoder = new TextEncoder();

export function BytesView({ title, bytes, missing, address }: BytesViewProps) {
  const [loaded, setLoaded] = useState<Uint8Array>();
  const [chosen, setChosen] = useState<Reading>();
  const [error, setError] = useState<string>();
  const known = useMemo(() => loaded ?? decodeBase64(bytes?.base64 ?? ""), [loaded, bytes]);
  const isWhole = bytes === null || known.length === bytes.size;
  const decoded = bytes?.windowed
    ? { schema: "Key and window", text: `${bytes.windowed.key} @ ${formatWindow(bytes.windowed)}` }
    : bytes?.bySchema;
  const text = decoded && encoder.encode(decoded.text);
  const reading: Reading = chosen ?? (text === undefined ? guessDisplayFormat(known, isWhole) : "schema");
  const kind = reading === "schema" ? "json" : reading;
  const read = reading === "schema" && text !== undefined ? text : known;
  if (bytes === null || bytes.size === 0)
    return (
      <section className="bytes">
        <h3>{title}</h3>
        <p>
          <span className="absent">{bytes === null ? missing : "empty"}</span>
        </p>
      </section>
    );
  const load = (): Promise<void> =>
    downloadRecordPart(address).then(setLoaded, ({ message }: Error) => setError(message));
  const shown = known.subarray(0, shownBytesMax);
  return (
    <section className="bytes">
      <div className="bytes-head">
        <h3>{title}</h3>
        <span className="quiet">{formatBytes(bytes.size)}</span>
        <select
          className="field small"
          aria-label={`Read the ${title.toLowerCase()} as`}
          value={reading}
          onChange={({ currentTarget }) => setChosen(currentTarget.value as Reading)}
        >
          {decoded !== undefined && <option value="schema">{decoded.schema}</option>}
          {possibleDisplayFormats(known).map((each) => (
            <option key={each} value={each}>
              {displayFormatLabels[each]}
            </option>
          ))}
        </select>
        <CopyButton text={() => copiedText(read, kind)} label={`Copy the ${title.toLowerCase()}`} />
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: long text is scrolled by keyboard too */}
      <pre tabIndex={0}>
        <Content
          bytes={read === known ? shown : read}
          kind={kind}
          isWhole={read !== known || (isWhole && shown.length === known.length)}
        />
      </pre>
      {!isWhole && read === known && (
        <p className="bytes-rest">
          <span className="quiet">
            The first {formatCount(known.length)} of {formatCount(bytes.size)} bytes.
          </span>
          <button type="button" className="button small" onClick={() => void load()}>
            Load all
          </button>
        </p>
      )}
      {shown.length < known.length && (
        <p className="quiet">Shown up to {formatBytes(shownBytesMax)}. Copy or save it to see the rest.</p>
      )}
      {bytes.size > known.length || shown.length < known.length ? <a href={address}>Save as a file</a> : null}
      {error !== undefined && <p role="alert">{error}</p>}
    </section>
  );
}

function Content({ bytes, kind, isWhole }: { bytes: Uint8Array; kind: DisplayFormat; isWhole: boolean }) {
  if (kind === "hex") return formatHexDump(bytes);
  if (kind !== "json" && kind !== "text") return decodeNumberAsText(bytes, kind);
  const text = decodeUtf8(bytes, isWhole);
  const tokens = kind === "json" && text !== undefined ? tokenizeJson(text, isWhole) : undefined;
  if (tokens === undefined) return <TextWithControlCharacters parts={decodeTextParts(bytes)} />;
  if (tokens.length > colouredTokensMax)
    return <TextWithControlCharacters parts={markControlCharacters(tokens.map((token) => token.text).join(""))} />;
  return tokens.map((token, at) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: the words of one value never move
    <JsonWord key={at} token={token} />
  ));
}

function JsonWord({ token: { kind, text } }: { readonly token: JsonToken }) {
  if (kind === "sign") return text;
  return (
    <span className={`json-${kind}`}>
      <TextWithControlCharacters parts={markControlCharacters(text)} />
    </span>
  );
}

/** Copies the original characters, not the names that replace invisible ones on the page. */
function copiedText(bytes: Uint8Array, kind: DisplayFormat): string {
  if (kind === "hex") return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  if (kind !== "json" && kind !== "text") return decodeNumberAsText(bytes, kind);
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  const tokens = kind === "json" ? tokenizeJson(text) : undefined;
  return tokens === undefined ? text : tokens.map((token) => token.text).join("");
}
