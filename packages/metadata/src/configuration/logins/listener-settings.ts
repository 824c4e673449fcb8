/** The settings of one listener and SASL mechanism (`listener.name.<listener>.<mechanism>.<key>`). */
import type { BrokerConfig } from "../broker-config.ts";
import { ConfigurationError } from "../configuration-error.ts";
import { configKeysOfScope } from "../keys/config-definition.ts";
import type { ConfigValue } from "../keys/config-value.ts";
import { type LoginModule, parseJaasConfig } from "./jaas.ts";

const scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule";
/** The supported mechanisms, each with the Java class that names it in JAAS texts. */
export const loginModuleClassNames = {
  PLAIN: "org.apache.kafka.common.security.plain.PlainLoginModule",
  "SCRAM-SHA-256": scramModule,
  "SCRAM-SHA-512": scramModule,
  OAUTHBEARER: "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
} as const;

export type SaslMechanism = keyof typeof loginModuleClassNames;

export function jaasConfigKey(listener: string, mechanism: SaslMechanism): string {
  return `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.sasl.jaas.config`;
}

/** As in Kafka, only the key for this mechanism counts. */
export function readLoginModule(
  config: BrokerConfig,
  listener: string,
  mechanism: SaslMechanism,
): LoginModule | undefined {
  const key = jaasConfigKey(listener, mechanism);
  const text = config.texts.get(key);
  if (text === undefined) return undefined;
  const module = parsed(key, text);
  if (module.name !== loginModuleClassNames[mechanism])
    throw new ConfigurationError(`${key} must use the login module ${loginModuleClassNames[mechanism]}`);
  return module;
}

function parsed(key: string, text: string): LoginModule {
  try {
    return parseJaasConfig(text);
  } catch (error) {
    if (error instanceof ConfigurationError) throw new ConfigurationError(`${key} is invalid: ${error.message}`);
    throw error;
  }
}

export interface ListenerMechanism {
  readonly listener: string;
  readonly mechanism?: SaslMechanism;
}

/** The value as written, for the mechanism at this listener, else for the listener, else for all listeners. */
export function rawListenerSetting(config: BrokerConfig, name: string, scope: ListenerMechanism): string | undefined {
  return ownText(config, name, scope) ?? config.texts.get(name);
}

/** Like `rawListenerSetting`, but parsed by the key's type. Throws `ConfigurationError`. */
export function parsedListenerSetting(config: BrokerConfig, name: string, scope: ListenerMechanism): ConfigValue {
  const text = ownText(config, name, scope);
  const key = configKeysOfScope("broker").get(name);
  if (text === undefined || key === undefined) return config.value(name);
  const { value, error } = key.parse(text);
  if (error !== undefined) throw new ConfigurationError(error);
  return value;
}

function ownText(config: BrokerConfig, name: string, { listener, mechanism }: ListenerMechanism): string | undefined {
  const prefix = `listener.name.${listener.toLowerCase()}`;
  const ofMechanism =
    mechanism === undefined ? undefined : config.texts.get(`${prefix}.${mechanism.toLowerCase()}.${name}`);
  return ofMechanism ?? config.texts.get(`${prefix}.${name}`);
}
