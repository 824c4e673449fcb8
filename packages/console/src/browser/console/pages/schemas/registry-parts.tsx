/** What the pages of schemas share: links, names, the request for a version, and how to start a registry. */

import type { ReactNode } from "react";
import type { ApiInput } from "../../api.ts";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { EmptyState } from "../../parts/notices.tsx";
import { type ApiReading, useApi } from "../../reading.ts";
import { diffSchemas } from "./schema-text.ts";
import "./schemas.css";

export const schemaTypeLabels = { AVRO: "Avro", JSON: "JSON Schema", PROTOBUF: "Protobuf" } as const;

export const subjectPagePath = (subject: string): string => `/schemas/${nameToPathSegment(subject)}`;

export function useSchema(
  subject: string,
  version: ApiInput<"readSchema">["version"] | undefined,
): ApiReading<"readSchema"> {
  // A version never changes. The editor starts with the latest version of this moment, and keeps it as its base.
  const options = { refreshMs: false, startsEmpty: version === "latest" } as const;
  return useApi("readSchema", version === undefined ? undefined : { subject, version }, options);
}

export function RequireRegistry({ children }: { readonly children: ReactNode }) {
  const { data: shown } = useConsoleInfo();
  if (shown === undefined) return null;
  if (shown.registryAddress !== null) return children;
  return (
    <EmptyState title="No schema registry is configured">
      <p>Start a node with a schema registry, and the console finds it:</p>
      <code>samsa start --registry</code>
      <p>For any other registry, Samsa's or Confluent's, pass its URL to the console:</p>
      <code>samsa console --registry http://localhost:8081</code>
    </EmptyState>
  );
}

export function SchemaDiff({ older, newer }: { readonly older: string; readonly newer: string }) {
  return (
    <pre className="code-block schema-diff">
      {diffSchemas(older, newer).map(({ change, text }, index) => {
        const Line = ({ added: "ins", removed: "del", same: "span" } as const)[change];
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: a line is identified by its number
          <Line key={index}>{`${{ added: "+", removed: "−", same: " " }[change]} ${text}\n`}</Line>
        );
      })}
    </pre>
  );
}
