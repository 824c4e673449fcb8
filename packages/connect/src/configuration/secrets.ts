/**
 * `${env:NAME}` and `${file:NAME:KEY}` in configurations. They stay as they are in Kafka and in the REST API, and are
 * replaced when a connector starts.
 */
import type { SettingError } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";

export interface SecretProviders {
  /** Returns undefined if the worker was not started with this variable. */
  env(name: string): string | undefined;
  /** Returns undefined if the worker was not started with this file, or if the file does not have the key. */
  file(name: string, key: string): Promise<string | undefined>;
}

export const noSecretProviders: SecretProviders = { env: () => undefined, file: async () => undefined };

const placeholder = /\$\{(env|file):([^}]*)\}/g;

export interface ResolvedSettings {
  readonly texts: StringMap;
  /** The placeholder of each secret in the texts. */
  readonly used: ReadonlyMap<string, string>;
  readonly errors: readonly SettingError[];
}

export async function resolveSecrets(written: StringMap, secrets: SecretProviders): Promise<ResolvedSettings> {
  const texts: Record<string, string> = {};
  const errors: SettingError[] = [];
  const used = new Map<string, string>();
  for (const [setting, text] of Object.entries(written)) {
    let resolved = "";
    let at = 0;
    for (const match of text.matchAll(placeholder)) {
      const [whole, provider, name = ""] = match;
      const separator = name.lastIndexOf(":");
      const value =
        provider === "env"
          ? secrets.env(name)
          : await secrets.file(name.slice(0, separator), name.slice(separator + 1));
      if (value === undefined) errors.push({ setting, message: refusal(whole, provider === "env") });
      else if (value !== "") used.set(value, whole);
      resolved += text.slice(at, match.index) + (value ?? "");
      at = match.index + whole.length;
    }
    texts[setting] = resolved + text.slice(at);
  }
  return { texts, errors, used };
}

function refusal(secret: string, isVariable: boolean): string {
  return isVariable
    ? `The worker has no ${secret}. It uses only the variables that --secret-env has named at its start.`
    : `The worker has no ${secret}. It uses only the files that --secret-file has named at its start.`;
}
