/**
 * A broker's SASL configuration: who may log in at each listener, and how the node itself logs in to other nodes.
 *
 * SCRAM credentials are in the metadata log. Invariant: no error contains a value that may be secret.
 */
import type { BrokerConfig } from "../broker-config.ts";
import { ConfigurationError } from "../configuration-error.ts";
import type { BrokerListeners, SecurityProtocol } from "../listeners.ts";
import {
  jaasConfigKey,
  loginModuleClassNames,
  parsedListenerSetting,
  rawListenerSetting,
  readLoginModule,
  type SaslMechanism,
} from "./listener-settings.ts";
import { readTokenValidationConfig, type TokenValidationConfig } from "./token-check.ts";
import { type OauthTokenSource, readOauthTokenSource } from "./token-source.ts";

export interface ListenerSaslConfig {
  readonly mechanisms: readonly SaslMechanism[];
  /** PLAIN users: name → password. */
  readonly passwords: ReadonlyMap<string, string>;
  /** How OAUTHBEARER tokens are validated; undefined if the mechanism is not enabled. */
  readonly tokens: TokenValidationConfig | undefined;
  /** `connections.max.reauth.ms`: how long a login is valid; 0 means without limit. */
  readonly reauthMsMax: ReadonlyMap<SaslMechanism, number>;
}

export type InterNodeLogin =
  | {
      readonly mechanism: Exclude<SaslMechanism, "OAUTHBEARER">;
      readonly username: string;
      readonly password: string;
    }
  | { readonly mechanism: "OAUTHBEARER"; readonly source: OauthTokenSource };

/** How this node logs in to other nodes; undefined where no login is needed. */
export interface InterNodeLogins {
  /** `sasl.mechanism.inter.broker.protocol` */
  readonly atBrokers: InterNodeLogin | undefined;
  /** `sasl.mechanism.controller.protocol` */
  readonly atControllers: InterNodeLogin | undefined;
}

const passwordPrefix = "user_";

export function usesSasl(protocol: SecurityProtocol): boolean {
  return protocol.startsWith("SASL_");
}

/** The logins of a SASL listener. Throws `ConfigurationError`. */
export function readListenerSaslConfig(config: BrokerConfig, listener: string): ListenerSaslConfig {
  const mechanisms = enabledMechanisms(config, listener).map((name) => builtMechanism("sasl.enabled.mechanisms", name));
  const modules = new Map(mechanisms.map((mechanism) => [mechanism, readLoginModule(config, listener, mechanism)]));
  const plain = modules.get("PLAIN");
  const users = [...(plain?.options ?? [])].filter(([key]) => key.startsWith(passwordPrefix));
  return {
    mechanisms,
    passwords: new Map(users.map(([key, password]) => [key.slice(passwordPrefix.length), password])),
    tokens: mechanisms.includes("OAUTHBEARER") ? readTokenValidationConfig(config, listener) : undefined,
    reauthMsMax: new Map(
      mechanisms.map((mechanism) => [
        mechanism,
        Number(parsedListenerSetting(config, "connections.max.reauth.ms", { listener, mechanism })),
      ]),
    ),
  };
}

/**
 * The credentials that the node needs at startup: brokers log in to each other, and every node to the controllers.
 * Throws `ConfigurationError` if they are missing, or if a listener of this node accepts PLAIN but has no users
 * configured.
 */
export function readInterNodeLogins(config: BrokerConfig, all: BrokerListeners): InterNodeLogins {
  const { listeners, interBrokerListenerName, controllerListenerNames, protocolOf } = all;
  for (const { name, securityProtocol } of listeners) {
    const isByPassword = usesSasl(securityProtocol) && enabledMechanisms(config, name).includes("PLAIN");
    const key = jaasConfigKey(name, "PLAIN");
    if (isByPassword && !config.isSet(key))
      throw new ConfigurationError(
        `${key} is not set: it must contain the users of listener ${name}, such as ${loginModuleClassNames.PLAIN} required user_shop="…";`,
      );
  }
  const login = (listener: string, key: string) =>
    usesSasl(protocolOf.get(listener) ?? "PLAINTEXT") ? ownLogin(config, listener, key) : undefined;
  const isBroker = config.list("process.roles").includes("broker");
  return {
    atBrokers: isBroker ? login(interBrokerListenerName, "sasl.mechanism.inter.broker.protocol") : undefined,
    atControllers: login(controllerListenerNames[0] ?? "", "sasl.mechanism.controller.protocol"),
  };
}

function ownLogin(config: BrokerConfig, listener: string, key: string): InterNodeLogin {
  const mechanism = builtMechanism(key, config.string(key));
  const options = readLoginModule(config, listener, mechanism)?.options;
  if (mechanism === "OAUTHBEARER") return { mechanism, source: ownTokens(config, listener, options) };
  const username = options?.get("username");
  const password = options?.get("password");
  if (username === undefined || password === undefined)
    throw new ConfigurationError(
      `${jaasConfigKey(listener, mechanism)} has no username and password, which this node needs to log in to other nodes`,
    );
  return { mechanism, username, password };
}

function ownTokens(config: BrokerConfig, listener: string, options: ReadonlyMap<string, string> = new Map()) {
  const handler = config.texts.get(
    `listener.name.${listener.toLowerCase()}.oauthbearer.sasl.login.callback.handler.class`,
  );
  return readOauthTokenSource(handler, options, (key) =>
    rawListenerSetting(config, key, { listener, mechanism: "OAUTHBEARER" }),
  );
}

/** Throws `ConfigurationError` if the login settings of a listener are invalid. */
export function validateSaslConfig(
  config: BrokerConfig,
  { listeners, interBrokerListenerName }: BrokerListeners,
): void {
  for (const { name, securityProtocol } of listeners) {
    if (!usesSasl(securityProtocol)) continue;
    readListenerSaslConfig(config, name);
    const own = config.string("sasl.mechanism.inter.broker.protocol");
    if (name === interBrokerListenerName && !enabledMechanisms(config, name).includes(own))
      throw new ConfigurationError(
        `sasl.mechanism.inter.broker.protocol=${own} must be included in sasl.enabled.mechanisms when SASL is used for inter-broker communication`,
      );
  }
}

function enabledMechanisms(config: BrokerConfig, listener: string): readonly string[] {
  const names = parsedListenerSetting(config, "sasl.enabled.mechanisms", { listener });
  return typeof names === "object" && names !== null ? names : [];
}

function builtMechanism(key: string, name: string): SaslMechanism {
  const built = Object.keys(loginModuleClassNames) as SaslMechanism[];
  const mechanism = built.find((each) => each === name);
  if (mechanism !== undefined) return mechanism;
  throw new ConfigurationError(`SASL mechanism ${name} is not supported yet; ${key} can contain ${built.join(", ")}.`);
}
