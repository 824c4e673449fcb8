/** The newest values of a topic, which show what its consumers expect if no registry says so. */

import { shapeSample } from "@samsa/values/json-shape";
import { useApi } from "../../../reading.ts";
import { decodeBase64 } from "../values/value-kinds.ts";

/** Empty until they are known, and if they cannot be read. */
export function useNewestValues(topic: string, partitions: number): string[] {
  const from = Array.from({ length: Math.min(partitions, shapeSample.partitionsMax) }, (_, partition) => ({
    partition,
    offset: Number.MAX_SAFE_INTEGER,
  }));
  const input = { topic, from, direction: "older", limit: shapeSample.records } as const;
  const { data } = useApi("readRecords", from.length > 0 ? input : undefined, { refreshMs: false });
  return (data?.records ?? []).flatMap(({ value }) =>
    value === null ? [] : [new TextDecoder().decode(decodeBase64(value.base64))],
  );
}
