import type { ConverterPlugin } from "./converter.ts";
import { headerConverter } from "./header-converter.ts";
import { jsonConverter } from "./json-converter.ts";
import { plainConverterPlugin } from "./plain-converter.ts";
import { registryConverters } from "./registry/index.ts";
import { bytesConverter, numberConverters, textConverter } from "./simple-converters.ts";

export { type Converter, type ConverterPlugin, ConverterUnavailableError } from "./converter.ts";
export { simpleHeaderConverter } from "./header-converter.ts";
export { plainConverter } from "./plain-converter.ts";

export const converters: readonly ConverterPlugin[] = [
  plainConverterPlugin,
  jsonConverter,
  textConverter,
  bytesConverter,
  ...numberConverters,
  ...registryConverters,
];
export const headerConverters: readonly ConverterPlugin[] = [headerConverter, ...converters];
