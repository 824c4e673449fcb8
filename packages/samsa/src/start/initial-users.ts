/** Configures the initial users of an embedded node. */
import { randomBytes } from "node:crypto";
import { StartError } from "@samsa/commands/calling";
import { formatLoginModule, loginModuleClassNames } from "@samsa/metadata/configuration";
import { isPasswordMechanism } from "./join-security.ts";
import type { NodeClientOptions } from "./node-client-options.ts";

type Users = Readonly<Record<string, string>>;

/** The mechanisms that use a password. Tokens are signed by another party. */
const mechanisms = Object.keys(loginModuleClassNames).filter(isPasswordMechanism);
/** The user with which the node logs in to its own listeners. */
const nodeUser = "samsa-node";

/** Both listeners require a login, and use TLS if there is a certificate. Throws `StartError` if `users` is empty. */
export function loginSettingsForUsers(
  users: Users,
  { port, isEncrypted }: { readonly port: number; readonly isEncrypted: boolean },
): [string, string][] {
  const listener = isEncrypted ? "SASL_SSL" : "SASL_PLAINTEXT";
  if (Object.keys(users).length === 0)
    throw new StartError("the option users is empty: add a user, or omit the option");
  const password = randomBytes(24).toString("base64url");
  const logins = { [nodeUser]: password, ...users };
  const options = new Map([
    ["username", nodeUser],
    ["password", logins[nodeUser] ?? password],
    ...Object.entries(logins).map(([name, secret]): [string, string] => [`user_${name}`, secret]),
  ]);
  const login = formatLoginModule({ name: loginModuleClassNames.PLAIN, options });
  return [
    ["listeners", `${listener}://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`],
    ["listener.security.protocol.map", `${listener}:${listener},CONTROLLER:${listener}`],
    ["security.inter.broker.protocol", listener],
    ["sasl.enabled.mechanisms", mechanisms.join()],
    ["sasl.mechanism.inter.broker.protocol", "PLAIN"],
    ["sasl.mechanism.controller.protocol", "PLAIN"],
    [`listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`, login],
    ["listener.name.controller.plain.sasl.jaas.config", login],
  ];
}

/** Returns the client options for the first user's login. */
export function firstUserLoginOptions(users: Users = {}): Pick<NodeClientOptions, "sasl"> {
  const [first] = Object.entries(users);
  return first === undefined ? {} : { sasl: { mechanism: "PLAIN", username: first[0], password: first[1] } };
}

/** SCRAM credentials are stored in the cluster's metadata, so they are added with a request to the running node. */
export async function addScramUsers(clientOptions: NodeClientOptions, users: Users): Promise<void> {
  const { Kafka } = await import("@samsa/client");
  await using kafka = new Kafka(clientOptions);
  const admin = kafka.admin();
  for (const mechanism of ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const) {
    const credentials = Object.entries(users).map(([name, password]) => ({ name, password, mechanism }));
    for (const { error } of await admin.users.alter(credentials)) if (error !== undefined) throw error;
  }
}
