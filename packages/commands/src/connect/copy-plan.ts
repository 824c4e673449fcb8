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

/** The server and database of a URL, without its login and options. A URL can have several hosts and references. */
function addressOf(url: string): string {
  const [, host = "", path = ""] =
    /^(?:[\w+]+:\/\/)?(?:.*@)?([^/?]*)\/?([^?]*)/s.exec(url.replace(/\?[^@]*$/, "")) ?? [];
  return `${host.toLowerCase().replace(/:(?:5432|3306|6379|27017)$/, "")}/${path}`;
}

/**
 * A repetition keeps the settings that were added to a connector meanwhile. Throws StartError if it has another address,
 * because its offsets would leave the earlier rows out.
 */
export function withStoredSettings(planned: PlannedConnector, stored: ConnectorConfig | undefined): PlannedConnector {
  const { name, config } = planned;
  if (stored === undefined) return planned;
  if (stored["connector.class"] !== config["connector.class"])
    throw new StartError(`${name} is a ${stored["connector.class"]} connector already. Choose another name.`);
  if (addressOf(stored.url ?? "") !== addressOf(config.url ?? "")) {
    const other = "topics.regex" in config ? "Give the new target a name: --to NAME=URL" : "Choose another name.";
    throw new StartError(
      `${name} exists already, with another server or database. ${other}\nIf that has only moved, first change the url of ${name}.`,
    );
  }
  const { "topics.regex": _, ...withoutTopics } = config;
  return { name, config: { ...stored, ...(stored.topics || stored["topics.regex"] ? withoutTopics : config) } };
}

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
      if (addressOf(sinkUrl) === addressOf(url)) throw new StartError("--to names the database itself.");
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
