/** The settings of Kafka's clients for `samsa produce` and `samsa consume`. */
import type { Logger } from "@samsa/env";
import { StartError } from "../calling/start-error.ts";
import { readClientFile } from "../cluster-command/client-properties.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { resolveConfigProviders } from "../properties/provided-values.ts";

export interface SettingParser<Value> {
  readonly expected: string;
  /** Returns undefined for an invalid text. */
  parse(text: string): Value | undefined;
}

export function createChoiceParser<Choice extends string>(choices: readonly Choice[]): SettingParser<Choice> {
  return {
    expected: `one of ${choices.join(", ")}`,
    parse: (text) => choices.find((each) => each === text.toLowerCase()),
  };
}

/** `--command-property` overrides `--command-config`. */
export class ClientSettings {
  readonly ofPairs: ReadonlyMap<string, string>;
  readonly ofFile: ReadonlyMap<string, string>;
  readonly #logger: Logger;

  private constructor(ofPairs: ReadonlyMap<string, string>, ofFile: ReadonlyMap<string, string>, logger: Logger) {
    this.ofPairs = ofPairs;
    this.ofFile = ofFile;
    this.#logger = logger;
  }

  /** Warns of pairs whose key is not in `keys`. Rejects with `StartError`. */
  static async read(
    pairs: readonly string[],
    file: string | undefined,
    keys: readonly string[],
    logger: Logger,
  ): Promise<ClientSettings> {
    const ofPairs = propertiesFromPairsAndFile(pairs);
    for (const key of ofPairs.keys()) {
      const hint = /^(security|ssl|sasl)\./.test(key) ? "Put it in --command-config" : `Supported: ${keys.join(", ")}`;
      if (!keys.includes(key)) logger.warn(`--command-property ${key} is not used. ${hint}.`);
    }
    const ofFile = await resolveConfigProviders(file === undefined ? new Map() : readClientFile(file), (each) => each);
    return new ClientSettings(ofPairs, ofFile, logger);
  }

  get connectionOptions(): { readonly clientId?: string } {
    const clientId = this.ofPairs.get("client.id");
    return clientId ? { clientId } : {};
  }

  /** Ignores the file. Throws `StartError` for an invalid value. */
  fromPairs<Value>(key: string, parser: SettingParser<Value>): Value | undefined {
    const text = this.ofPairs.get(key);
    return text === undefined ? undefined : parseSetting(`${key}=`, text, parser);
  }

  /** An invalid value in the file only gets a warning, because the file may be that of another program. */
  fromPairsOrFile<Value>(key: string, parser: SettingParser<Value>): Value | undefined {
    const text = this.ofFile.get(key);
    if (text === undefined || this.ofPairs.has(key)) return this.fromPairs(key, parser);
    const value = parser.parse(text.trim());
    if (value === undefined) this.#logger.warn(`${key} in --command-config is not used: expected ${parser.expected}.`);
    return value;
  }
}

/** Throws `StartError` for an invalid value. Its message begins with `prefix`. */
export function parseSetting<Value>(prefix: string, text: string, { parse, expected }: SettingParser<Value>): Value {
  const value = parse(text.trim());
  if (value === undefined) throw new StartError(`${prefix}${text}: expected ${expected}`);
  return value;
}
