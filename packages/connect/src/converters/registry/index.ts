/** The converters for the formats of a schema registry. */
import type { Settings } from "../../connector/index.ts";
import { type ConverterContext, type ConverterPlugin, defineConverterPlugin } from "../converter.ts";
import { RegistryConverter } from "./registry-converter.ts";
import {
  findSubjectNameStrategy,
  registryConverterSettings,
  registryOptionsOf,
  registrySettingRules,
} from "./registry-settings.ts";
import type { RegistryFormat } from "./schema-writers.ts";

function converterFor(
  config: Settings<typeof registryConverterSettings>,
  use: ConverterContext,
  format: Pick<RegistryFormat, "type"> & Partial<RegistryFormat>,
): RegistryConverter {
  const strategy = config[use.isKey ? "key.subject.name.strategy" : "value.subject.name.strategy"];
  return new RegistryConverter(
    {
      registry: registryOptionsOf(config),
      format: { decimals: "bytes", isOpen: false, ...format },
      replacesNull: !config["ignore.default.for.nullables"],
      registers: config["auto.register.schemas"],
      normalizes: config["normalize.schemas"],
      strategy: findSubjectNameStrategy(strategy) ?? "TopicNameStrategy",
    },
    use,
  );
}

export const registryConverters: readonly ConverterPlugin[] = [
  defineConverterPlugin({
    names: ["avro", "io.confluent.connect.avro.AvroConverter"],
    doc: "Avro, with the schema in a registry.",
    config: registryConverterSettings,
    rules: registrySettingRules,
    create: (config, use) => converterFor(config, use, { type: "AVRO" }),
  }),
  defineConverterPlugin({
    names: ["json-schema", "io.confluent.connect.json.JsonSchemaConverter"],
    doc: "JSON, with a JSON Schema in a registry.",
    config: {
      ...registryConverterSettings,
      "decimal.format": {
        type: "string",
        default: "BASE64",
        values: ["BASE64", "NUMERIC"],
        importance: "low",
        doc: "Decimals as bytes in Base64, or as numbers.",
      },
      "object.additional.properties": {
        type: "boolean",
        default: true,
        importance: "medium",
        doc: "Whether objects may have more fields than their schema. With false, columns can be added later.",
      },
    },
    rules: registrySettingRules,
    create(config, use) {
      const decimals = config["decimal.format"].toUpperCase() === "NUMERIC" ? "number" : "bytes";
      return converterFor(config, use, { type: "JSON", decimals, isOpen: config["object.additional.properties"] });
    },
  }),
  defineConverterPlugin({
    names: ["protobuf", "io.confluent.connect.protobuf.ProtobufConverter"],
    doc: "Protobuf, with the schema in a registry.",
    config: registryConverterSettings,
    rules: registrySettingRules,
    create: (config, use) => converterFor(config, use, { type: "PROTOBUF" }),
  }),
];
