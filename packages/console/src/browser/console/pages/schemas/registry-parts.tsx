/** What the pages of schemas share: links, names, the request for a version, and how to start a registry. */
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type ApiInput, type ApiResult, callApi } from "../../api.ts";
import { useConsole } from "../../parts/cluster-command.tsx";
import { pathSegmentOf } from "../../parts/name-path.ts";
import { Empty } from "../../parts/notices.tsx";
import { schemaDiff } from "./schema-text.ts";
import "./schemas.css";

export const schemaTypes = { AVRO: "Avro", JSON: "JSON Schema", PROTOBUF: "Protobuf" } as const;

export const subjectPath = (subject: string): string => `/schemas/${pathSegmentOf(subject)}`;

export function useSchema(
  subject: string,
  version: ApiInput<"readSchema">["version"] | undefined,
): UseQueryResult<ApiResult<"readSchema">> {
  return useQuery({
    queryKey: ["schemas", "version", subject, version],
    queryFn: () => callApi("readSchema", { subject, version: version ?? "latest" }),
    enabled: version !== undefined,
    // A new version must not be based on one that is no longer the latest.
    ...(version === "latest" && { gcTime: 0 }),
  });
}

export function WithRegistry({ children }: { readonly children: ReactNode }) {
  const { data: shown } = useConsole();
  if (shown === undefined) return null;
  if (shown.registryAddress !== null) return children;
  return (
    <Empty title="No schema registry is configured">
      <p>Start a node with a schema registry, and the console finds it:</p>
      <code>samsa start --registry</code>
      <p>For any other registry, Samsa's or Confluent's, pass its URL to the console:</p>
      <code>samsa console --registry http://localhost:8081</code>
    </Empty>
  );
}

export function SchemaDiff({ older, newer }: { readonly older: string; readonly newer: string }) {
  return (
    <pre className="code-block schema-diff">
      {schemaDiff(older, newer).map(({ change, text }, index) => {
        const Line = ({ added: "ins", removed: "del", same: "span" } as const)[change];
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: a line is identified by its number
          <Line key={index}>{`${{ added: "+", removed: "−", same: " " }[change]} ${text}\n`}</Line>
        );
      })}
    </pre>
  );
}
