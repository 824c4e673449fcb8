/** A key, a value or a header on one line. Null and empty values look different from text. */
import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import { TextWithControlCharacters } from "./marked-text.tsx";
import { buildBytesPreview } from "./preview-line.ts";

export function BytesPreviewLine({
  bytes,
  missing,
}: {
  readonly bytes: BytesPreview | null;
  readonly missing: string;
}) {
  if (bytes === null) return <span className="absent">{missing}</span>;
  if (bytes.size === 0) return <span className="absent">empty</span>;
  return <TextWithControlCharacters parts={buildBytesPreview(bytes)} />;
}
