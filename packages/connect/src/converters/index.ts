import type { ConverterPlugin } from "./converter.ts";
import { headerConverterPlugin } from "./header-converter.ts";
import { jsonConverterPlugin } from "./json-converter.ts";
import { plainConverterPlugin } from "./plain-converter.ts";
import { registryConverters } from "./registry/index.ts";
import { bytesConverterPlugin, numberConverters, textConverterPlugin } from "./simple-converters.ts";

export { type Converter, type ConverterPlugin, ConverterUnavailableError } from "./converter.ts";
export { simpleHeaderConverter } from "./header-converter.ts";
export { plainConverter } from "./plain-converter.ts";

export const builtInConverters: readonly ConverterPlugin[] = [
  plainConverterPlugin,
  jsonConverterPlugin,
  textConverterPlugin,
  bytesConverterPlugin,
  ...numberConverters,
  ...registryConverters,
];
export const builtInHeaderConverters: readonly ConverterPlugin[] = [headerConverterPlugin, ...builtInConverters];
