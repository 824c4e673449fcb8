/** The newest values of a topic, which show what its consumers expect if no registry says so. */
import { shapeSample } from "@samsa/values/json-shape";
import { useQuery } from "@tanstack/react-query";
import { callApi } from "../../../api.ts";
import { decodeBase64 } from "../values/value-kinds.ts";

/** Empty until they are known, and if they cannot be read. */
export function useNewestValues(topic: string, partitions: number): string[] {
  const from = Array.from({ length: Math.min(partitions, shapeSample.partitionsMax) }, (_, partition) => ({
    partition,
    offset: Number.MAX_SAFE_INTEGER,
  }));
  const { data } = useQuery({
    queryKey: ["newest-records", topic, from.length],
    queryFn: () => callApi("readRecords", { topic, from, direction: "older", limit: shapeSample.records }),
    enabled: from.length > 0,
  });
  return (data?.records ?? []).flatMap(({ value }) =>
    value === null ? [] : [new TextDecoder().decode(decodeBase64(value.base64))],
  );
}
