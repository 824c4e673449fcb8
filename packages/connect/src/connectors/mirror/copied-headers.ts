/** The headers of a copied record. `samsa.types` is only valid in the topic that it names, so the copy names its own. */
import { isPlainObject, typesHeaderName } from "@samsa/values";
import type { Header } from "../../connector/index.ts";

interface RawHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** Returns a function for the records of one topic, most of which have the same types. */
export function createHeaderCopier(topic: string, remoteTopic: string): (header: RawHeader) => Header {
  let last: { readonly original: Buffer; readonly copy: Buffer } | undefined;
  return ({ key, value }) => {
    if (key !== typesHeaderName || value === null || topic === remoteTopic) return { key, value };
    if (!last?.original.equals(value)) {
      const original = Buffer.from(value);
      last = { original, copy: renamed(original, topic, remoteTopic) };
    }
    return { key, value: last.copy };
  };
}

/** The types are not parsed, so those of later versions remain. */
function renamed(header: Buffer, topic: string, remoteTopic: string): Buffer {
  try {
    const types: unknown = JSON.parse(header.toString());
    if (!isPlainObject(types) || types.topic !== topic) return header;
    return Buffer.from(JSON.stringify({ ...types, topic: remoteTopic }));
  } catch {
    return header;
  }
}
