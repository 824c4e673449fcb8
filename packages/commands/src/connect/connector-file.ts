/** The name and the settings of a connector, from the arguments of `connect add` and a file for Kafka Connect. */
import { messageOf, withPlainSpaces } from "@samsa/env";
import { parseRoundedJson } from "@samsa/values";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { readTextFile } from "../properties/file-text.ts";
import { readProperties } from "../properties/read-properties.ts";
import type { ConnectorConfig } from "./connect-service.ts";

export interface ConnectorToAdd {
  readonly name: string;
  readonly config: ConnectorConfig;
  /** The class is that of the file, which was written for a worker of Kafka Connect. */
  readonly isClassFromFile: boolean;
  readonly warnings: readonly string[];
}

/** `words`: the name, the connector and the settings. The first two may be left to the file. */
export function parseConnectorArguments(words: readonly string[], file: string | undefined): ConnectorToAdd {
  const count = words.slice(0, 2).findLastIndex((word) => !word.includes("=")) + 1;
  const [givenName, givenClass] = words.slice(0, count);
  const given = { ...readConnectorFile(file), ...Object.fromEntries(propertiesFromPairsAndFile(words.slice(count))) };
  const [name, connector] = [givenName ?? given.name, givenClass ?? given["connector.class"]];
  if (name === undefined || connector === undefined)
    throw new StartError(
      `The ${name === undefined ? "name" : "connector"} is missing. Use connect add NAME CONNECTOR, or --config with a file that has name and connector.class.`,
    );
  const replaced = given["connector.class"] ?? connector;
  const warning = `${connector} replaces the class ${replaced}, and may have other defaults. Omit it to keep the class.`;
  const spaced = Object.keys(given).filter((key) => /\S[ \t\u00a0]+$/.test(String(given[key])));
  return {
    name,
    config: { ...given, ...("name" in given && { name }), "connector.class": connector },
    isClassFromFile: givenClass === undefined && file !== undefined,
    warnings: [
      ...(replaced === connector ? [] : [warning]),
      ...(spaced.length === 0 ? [] : [`Warning: a text keeps its trailing spaces. Check ${spaced.join(", ")}.`]),
    ],
  };
}

/** The settings stand alone, or in `config` beside `name`. */
function readConnectorFile(file: string | undefined): ConnectorConfig {
  if (file === undefined) return {};
  if (!/\.json$/i.test(file)) return readConnectorProperties(resolveFromCallerDirectory(file));
  const json = parseJsonArgument(readTextFile(file), file) as { readonly config?: ConnectorConfig } & ConnectorConfig;
  if (typeof json !== "object" || json === null || Array.isArray(json))
    throw new StartError(`${file} must have one JSON object with the settings.`);
  if (typeof json.config !== "object") return json;
  return json.name === undefined ? json.config : { name: json.name, ...json.config };
}

/** A separator or a password may end with a space, but a class not. The worker trims numbers, lists and choices. */
function readConnectorProperties(path: string): ConnectorConfig {
  const written = readProperties(path, { unmarked: "detected", keepsSpaces: true });
  const pairs = Array.from(readProperties(path, { unmarked: "detected" }), ([key, value]) => {
    const untrimmed = /\.(class|converter|type)$/.test(key) ? undefined : written.get(key);
    return [key, untrimmed?.startsWith(value) ? untrimmed : value];
  });
  return Object.fromEntries(pairs);
}

export function parseJsonArgument(text: string, where: string): unknown {
  try {
    return parseRoundedJson(withPlainSpaces(text));
  } catch (error) {
    throw new StartError(`${where} is not valid JSON: ${messageOf(error)}`);
  }
}
