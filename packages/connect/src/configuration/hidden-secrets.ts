/** Keeps secrets out of messages, logs and the configurations that users without ALTER get. */
import type { Logger } from "@samsa/env";
import { messageWithCauses } from "../connect-error.ts";
import type { SettingDefinitions } from "../connector/index.ts";
import { parseJaasOptions } from "../connector/jaas-options.ts";
import type { StringMap } from "../storage/configurations.ts";
import { toSettingDefinition } from "./read-settings.ts";

export type SecretMasker = (message: string) => string;

/** As Kafka shows a password. */
const hidden = "[hidden]";
/** A shorter text occurs in messages by chance. */
const literalLengthMin = 8;
/** The paths of some webhooks are tokens. */
const secretPathLengthMin = 24;
const secretName = /password|secret|credential|token|user\.info|jaas|private|license|\.key$/i;
const reference = /^\$\{[^}]*\}$/;
const urlPassword = /(:\/\/[^\s/:@]*:)[^\s,]*@/g;

/** As in JDBC URLs. */
const passwordParameter = /([?&;]\w*password=)[^&;]*/gi;

/** For settings without a definition, such as those that are ignored. */
export function hasSecretName(setting: string): boolean {
  return secretName.test(setting);
}

/** A reference such as `${env:NAME}` is no secret. */
export function isSecretReference(value: string): boolean {
  return reference.test(value);
}

function isSecret(setting: string, definitions: SettingDefinitions): boolean {
  const defined = Object.hasOwn(definitions, setting) ? definitions[setting] : undefined;
  if (defined === undefined) return hasSecretName(setting);
  const { type, default: value } = toSettingDefinition(defined);
  // A string with a default, such as the name of a header, is public.
  return type === "password" || (type === "string" && !value && hasSecretName(setting));
}

export function withoutSecrets(config: StringMap, definitions: SettingDefinitions): StringMap {
  const shown = (setting: string, value: string): string => {
    if (value === "" || isSecretReference(value)) return value;
    return isSecret(setting, definitions)
      ? hidden
      : value.replace(urlPassword, `$1${hidden}@`).replace(passwordParameter, `$1${hidden}`);
  };
  return Object.fromEntries(Object.entries(config).map(([setting, value]) => [setting, shown(setting, value)]));
}

/**
 * Errors of other systems quote secrets, often only a part of a setting, or encoded. `resolved`: the reference of each
 * secret that the worker has inserted into `texts`.
 */
export function createSecretMasker(
  texts: StringMap,
  definitions: SettingDefinitions,
  resolved: ReadonlyMap<string, string>,
): SecretMasker {
  const replacements = new Map<string, string>();
  const entries = Object.entries(texts);
  const publicValues = new Set(entries.flatMap(([setting, text]) => (isSecret(setting, definitions) ? [] : text)));
  for (const [setting, text] of entries) {
    const parts = isSecret(setting, definitions) ? secretParts(text) : loginParts(URL.parse(text));
    for (const part of parts)
      if (part.length >= literalLengthMin && !publicValues.has(part))
        for (const form of formsOf(part)) replacements.set(form, hidden);
  }
  for (const [secret, name] of resolved) for (const form of formsOf(secret)) replacements.set(form, name);
  // The longest first, since one secret may be a part of another.
  const forms = [...replacements.keys()].toSorted((a, b) => b.length - a.length);
  const hideFrom = (message: string, index: number): string => {
    const found = forms.findIndex((form, at) => at >= index && message.includes(form));
    const form = forms[found];
    if (form === undefined) return message;
    const pieces = message.split(form).map((piece) => hideFrom(piece, found + 1));
    return pieces.join(replacements.get(form));
  };
  return (message) => hideFrom(message, 0);
}

/** The secrets in a URL, in a list of headers, in `user:password`, or in a JAAS configuration. */
function secretParts(text: string): readonly string[] {
  const url = text.includes("://") ? URL.parse(text.trim().replace(/^jdbc:/, "")) : null;
  if (url !== null) {
    const isWeb = url.protocol.startsWith("http");
    const query = [...url.searchParams].flatMap(([name, value]) => (isWeb || hasSecretName(name) ? value : []));
    return [
      ...loginParts(url),
      ...query,
      ...(isWeb && url.pathname.length >= secretPathLengthMin ? [url.pathname] : []),
    ];
  }
  const values = text.matchAll(/(?:^|\|)[^:|]*:\s*(?:[A-Z]\w+ +)?([^|]+)/g);
  const passwords = [...parseJaasOptions(text)].flatMap(([name, value]) => (name.endsWith("password") ? value : []));
  return [text, ...Array.from(values, ([, value = ""]) => value.trim()), ...passwords];
}

function loginParts(url: URL | null): readonly string[] {
  if (url === null || url.password === "") return [];
  const [user, password] = [percentDecoded(url.username), percentDecoded(url.password)];
  // A password that equals the user's name would hide that name in all advice.
  return [`${user}:${password}`, ...(password === user ? [] : [password, url.password])];
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function formsOf(secret: string): readonly string[] {
  if (secret.length < literalLengthMin) return [secret];
  const base64 = Buffer.from(secret).toString("base64").replace(/=+$/, "");
  // Host names and the names of headers are reported in lower case.
  const texts = [secret, secret.trim() || secret, secret.toLowerCase(), JSON.stringify(secret).slice(1, -1)];
  return [...texts, encodeURIComponent(secret.toWellFormed()), base64];
}

const fieldDepthMax = 8;

export function createMaskingLogger(logger: Logger, hide: SecretMasker): Logger {
  const shown = (value: unknown, depth: number): unknown => {
    if (typeof value === "string") return hide(value);
    if (typeof value !== "object" || value === null) return value;
    if (Error.isError(value)) return hide(messageWithCauses(value));
    if (depth === fieldDepthMax) return hidden;
    if (Array.isArray(value)) return value.map((item) => shown(item, depth + 1));
    if (Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, shown(each, depth + 1)]));
  };
  const at =
    (level: "debug" | "info" | "warn" | "error"): Logger["info"] =>
    (message, fields) =>
      logger[level](hide(String(message)), fields && (shown(fields, 0) as typeof fields));
  return {
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    child: (name) => createMaskingLogger(logger.child(name), hide),
    get writesDebug() {
      return logger.writesDebug ?? false;
    },
  };
}
