/** Connectors and transforms with the results of 0.4, for `samsa.compatibility=0.4`. */
import { isPlainObject, isRawJsonNumber } from "@samsa/values";
import { type ConnectorPlugin, PluginRegistry } from "../configuration/plugins.ts";
import type { Data, OpenSink, SettingDefinitions, SinkConnector, SinkRecord } from "../connector/index.ts";
import { castTransform, createCastTransform } from "../transforms/cast.ts";
import { castValue } from "../transforms/cast-values.ts";
import { builtInTransforms, type TransformPlugin } from "../transforms/index.ts";

export function pluginsAsInRelease04(
  connectors: readonly ConnectorPlugin[],
  version: string,
  customTransforms: readonly TransformPlugin[],
): PluginRegistry {
  const transforms = builtInTransforms.map((each) => (each === castTransform ? earlierCast : each));
  return new PluginRegistry(connectors.map(earlierConnector), version, customTransforms, transforms);
}

/** Prints numbers as JavaScript does, and not as Java. */
const earlierCast = createCastTransform({
  cast: (type, data) =>
    type === "string" && typeof data.value === "number" && data.schema?.name === undefined
      ? String(data.value)
      : castValue(type, data),
  addsMissingFields: false,
});

/** Of `file-source` and `mirror`. */
const earlierDefaults = new Map<string, unknown>([
  ["last.line", "read"],
  ["topics.exclude", [".*[\\-\\.]internal", ".*\\.replica", "__.*"]],
]);

function earlierConnector(plugin: ConnectorPlugin): ConnectorPlugin {
  return {
    ...plugin,
    async load() {
      const connector = await plugin.load();
      if (plugin.isBuiltIn) return { ...connector, config: withEarlierDefaults(connector.config) };
      return connector.type === "sink" ? withRoundedNumbers(connector) : connector;
    },
  };
}

function withEarlierDefaults(config: SettingDefinitions): SettingDefinitions {
  return Object.fromEntries(
    Object.entries(config).map(([name, setting]) => [
      name,
      earlierDefaults.has(name) && typeof setting === "object"
        ? { ...setting, default: earlierDefaults.get(name) }
        : setting,
    ]),
  ) as SettingDefinitions;
}

function withRoundedNumbers(connector: SinkConnector): SinkConnector {
  if (connector.open === undefined)
    return { ...connector, write: (records, context) => connector.write(roundRecords(records), context) };
  return {
    ...connector,
    async open(context): Promise<OpenSink> {
      const sink = await connector.open(context);
      return {
        write: (records) => sink.write(roundRecords(records)),
        ...(sink.offsets && { offsets: sink.offsets.bind(sink) }),
        onRevoked: (partitions) => (sink.onRevoked ?? sink.left)?.call(sink, partitions),
        close: () => sink.close?.(),
      };
    },
  };
}

/** Changes the records in place, because `RecordRefused` names a record by its identity. */
function roundRecords(records: readonly SinkRecord[]): readonly SinkRecord[] {
  const round = (data: Data): Data => ({ ...data, value: rounded(data.value) });
  for (const record of records)
    Object.assign(record, { key: round(record.key), value: round(record.value), headers: record.headers.map(round) });
  return records;
}

function rounded(value: unknown): unknown {
  if (isRawJsonNumber(value)) return /^-?\d{16,}$/.test(value.rawJSON) ? BigInt(value.rawJSON) : Number(value.rawJSON);
  if (Array.isArray(value)) return value.map(rounded);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, rounded(field)]));
}
