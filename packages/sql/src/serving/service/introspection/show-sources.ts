/** SHOW STREAMS, TABLES and VIEWS. A view is a table too. */
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { SourceDescriptions, SourceInfo, SourcesEntity } from "../entities.ts";
import { describeSources } from "./describe-sources.ts";
import type { IntrospectionContext } from "./introspection-context.ts";

export async function showSources(
  kind: DataSource["kind"] | "VIEW",
  isExtended: boolean,
  context: IntrospectionContext,
): Promise<SourcesEntity | SourceDescriptions> {
  const sources =
    kind === "VIEW" ? sourcesOfKind("TABLE", context).filter(({ view }) => view) : sourcesOfKind(kind, context);
  if (isExtended)
    return {
      "@type": "source_descriptions",
      sourceDescriptions: await describeSources(sources, { isExtended }, context),
    };
  if (kind === "STREAM") return { "@type": "streams", streams: sources.map(sourceInfo) };
  const tables = sources.map((source) => ({
    ...sourceInfo(source),
    isWindowed: source.window !== undefined,
    ...(source.stored && { stored: { name: defaultSpelling(source.name), set: source.stored.set.name.toLowerCase() } }),
  }));
  // A plain view has no topic.
  const plain = Array.from((kind === "VIEW" && context.state.catalogue.plainViews?.keys()) || [], (name) => {
    return { type: "TABLE", name, topic: "", keyFormat: "", valueFormat: "", isWindowed: false } as const;
  });
  return { "@type": "tables", tables: [...tables, ...plain] };
}

/** In alphabetical order. */
export function sourcesOfKind(kind: DataSource["kind"], { state }: Pick<IntrospectionContext, "state">): DataSource[] {
  const sources = [...state.catalogue.sources.values()].filter((source) => source.kind === kind);
  return sources.sort((one, other) => (one.name < other.name ? -1 : 1));
}

function sourceInfo({ kind, name, topic, keyFormat, valueFormat }: DataSource): SourceInfo {
  return { type: kind, name, topic, keyFormat: keyFormat.name, valueFormat: valueFormat.name };
}
