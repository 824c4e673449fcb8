/** The connectors that `samsa connect copy` creates for the URLs of a database and its copies. */
import { StartError } from "../calling/start-error.ts";
import type { ConnectorConfig } from "./connect-service.ts";

export interface PlannedConnector {
  readonly name: string;
  readonly config: ConnectorConfig;
}

export interface CopyPlan {
  readonly source: PlannedConnector;
  readonly sinks: readonly PlannedConnector[];
}

export interface CopyRequest {
  readonly name: string;
  readonly url: string;
  /** URLs, each with an optional `NAME=` in front, or `tables`. */
  readonly targets: readonly string[];
  /** Of the source. */
  readonly settings: ConnectorConfig;
}

const sourcesByScheme: readonly (readonly [RegExp, string])[] = [
  [/^postgres(?:ql)?:\/\//i, "postgresql"],
  [/^mysql:\/\//i, "mysql"],
  [/^mariadb:\/\//i, "mariadb"],
  [/^mongodb(?:\+srv)?:\/\//i, "mongodb"],
];
const sinksByScheme: readonly (readonly [RegExp, string])[] = [
  [/^postgres(?:ql)?:\/\//i, "postgresql-sink"],
  [/^rediss?:\/\//i, "redis"],
  [/^mongodb(?:\+srv)?:\/\//i, "mongodb-sink"],
  [/^https?:\/\//i, "opensearch"],
];

/** Throws StartError. Its messages have no URL, which can have a password. */
export function planCopy({ name, url, targets, settings }: CopyRequest): CopyPlan {
  const sourceClass = sourcesByScheme.find(([scheme]) => scheme.test(url))?.[1];
  if (sourceClass === undefined)
    throw new StartError("The database's URL must begin with postgres://, mysql://, mariadb:// or mongodb://.");
  const prefix = (settings["topic.prefix"] ?? name).replaceAll(/[^\w.-]/g, "_");
  const sinks = targets
    .filter((target) => target !== "tables")
    .map((target): PlannedConnector => {
      const [, ownName, sinkUrl = ""] = /^(?:([\w.-]+)=)?(.*)$/s.exec(target) ?? [];
      const sinkClass = sinksByScheme.find(([scheme]) => scheme.test(sinkUrl))?.[1];
      if (sinkClass === undefined)
        throw new StartError(
          "--to takes tables, or a URL that begins with postgres://, redis://, mongodb://, or https:// for OpenSearch.",
        );
      if (sinkUrl === url) throw new StartError("--to names the database itself.");
      return {
        name: ownName ?? `${name}-${sinkClass.replace("-sink", "")}`,
        config: {
          "connector.class": sinkClass,
          url: sinkUrl,
          "topics.regex": `${prefix.replaceAll(".", "[.]")}[.].+[.].+`,
        },
      };
    });
  const names = [name, ...sinks.map((sink) => sink.name)];
  const repeated = names.find((each, at) => names.indexOf(each) < at);
  if (repeated !== undefined)
    throw new StartError(`Two connectors would have the name ${repeated}. Name one of them: --to NAME=URL`);
  const tables = targets.includes("tables") && { "iceberg.tables": "true" };
  const config = { ...settings, ...tables, "connector.class": sourceClass, url, profile: "copy" };
  return { source: { name, config }, sinks };
}
