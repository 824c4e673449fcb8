/** The users in the variables of Bitnami's image. Its well-known default passwords do not apply. */
import { StartError } from "@samsa/commands/calling";
import { splitCommaList } from "@samsa/env";
import { formatLoginModule, loginModuleClassNames } from "@samsa/metadata/configuration";
import { listenersWithLogins } from "../settings/jaas-file.ts";
import type { ScramLogin } from "../storage/scram-users.ts";
import type { Environment } from "./variables.ts";

type Settings = ReadonlyMap<string, string>;
type User = readonly [name: string, password: string];

const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

/** Listeners that have a JAAS configuration are not changed. Throws `StartError`. */
export function withBitnamiUsers(
  given: Settings,
  environment: Environment,
): { readonly settings: Settings; readonly scramUsers: readonly ScramLogin[] } {
  const unchanged = { settings: given, scramUsers: [] };
  if (environment.KAFKA_OPTS?.includes("java.security.auth.login.config")) return unchanged;
  const prefixOf = (listener: string): string => `listener.name.${listener.toLowerCase()}.`;
  const named = ["listeners", "controller.listener.names"].flatMap((key) => splitCommaList(given.get(key) ?? ""));
  const listeners = listenersWithLogins(given).filter(
    (listener) =>
      named.some((entry) => entry.split(":")[0]?.toUpperCase() === listener) &&
      ![...given.keys()].some((key) => key.startsWith(prefixOf(listener)) && key.endsWith(".jaas.config")),
  );
  if (listeners.length === 0) return unchanged;
  const userOf = (prefix: string, defaultName: string): User[] => {
    const password = environment[`${prefix}_PASSWORD`];
    return password ? [[environment[`${prefix}_USER`] || defaultName, password]] : [];
  };
  const clients = clientUsers(environment);
  const ofBrokers = [...new Map([...userOf("KAFKA_INTER_BROKER", "user"), ...clients])];
  const ofControllers = userOf("KAFKA_CONTROLLER", "controller_user");
  if (ofBrokers.length + ofControllers.length === 0) return unchanged;
  const controllers = splitCommaList(given.get("controller.listener.names") ?? "");
  const settings = new Map([
    ["sasl.enabled.mechanisms", mechanisms.join()],
    ["sasl.mechanism.inter.broker.protocol", "PLAIN"],
    ["sasl.mechanism.controller.protocol", "PLAIN"],
    ...listeners.flatMap((listener) =>
      jaasSettings(prefixOf(listener), controllers.includes(listener) ? ofControllers : ofBrokers),
    ),
    ...given,
  ]);
  const scramUsers = mechanisms
    .filter((mechanism) => mechanism !== "PLAIN")
    .flatMap((mechanism) => ofBrokers.map(([username, password]) => ({ mechanism, username, password })));
  return { settings, scramUsers };
}

function clientUsers({ KAFKA_CLIENT_USERS = "user", KAFKA_CLIENT_PASSWORDS }: Environment): User[] {
  if (!KAFKA_CLIENT_PASSWORDS) return [];
  const names = splitCommaList(KAFKA_CLIENT_USERS.replaceAll(";", ","));
  const passwords = splitCommaList(KAFKA_CLIENT_PASSWORDS.replaceAll(";", ","));
  if (names.length !== passwords.length)
    throw new StartError("KAFKA_CLIENT_PASSWORDS must have one password for each name in KAFKA_CLIENT_USERS.");
  return names.map((name, index) => [name, passwords[index] ?? ""]);
}

/** The node itself logs in as the first user. */
function jaasSettings(prefix: string, users: readonly User[]): [string, string][] {
  if (users[0] === undefined) return [];
  const [username, password] = users[0];
  return mechanisms.map((mechanism) => {
    const options = new Map(Object.entries({ username, password }));
    if (mechanism === "PLAIN") for (const [name, secret] of users) options.set(`user_${name}`, secret);
    const login = formatLoginModule({ name: loginModuleClassNames[mechanism], options });
    return [`${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`, login];
  });
}
