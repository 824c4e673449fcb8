/** Opens the schema registry: reads all schemas, and joins the other registries of the cluster once it listens. */
import type { KafkaOptions } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { openRegistry, RegistryError } from "@samsa/registry/server";
import { listenAt } from "../http-security/api-server.ts";
import type { ServerCommandOptions } from "../server-setup/server-command.ts";
import type { OpenServer, ServerContext } from "../server-setup/setup.ts";
import { advertisedHost } from "../settings/machine-name.ts";
import { createAuthenticator, type SiblingServer } from "./login.ts";
import { registryProperties } from "./registry-properties.ts";
import { createRegistryServer } from "./server.ts";

export async function open(
  { world, host, own, sessions, certificate, node, http }: ServerContext,
  options: Pick<ServerCommandOptions, "commandConfig" | "endpoint">,
): Promise<OpenServer> {
  const endpoint = options.endpoint === undefined ? undefined : endpointIn(options.endpoint);
  const properties = registryProperties(options.commandConfig);
  const registry = await openRegistry({ ...own, ...properties, logger: world.logger }).catch((error: unknown) => {
    throw error instanceof RegistryError ? new StartError(error.message, { cause: error }) : error;
  });
  const sibling = node?.siblingToken === undefined ? undefined : siblingOf(node.siblingToken, own);
  const server = createRegistryServer({
    ...http,
    registry,
    authenticate: createAuthenticator(sessions, properties.topic, sibling),
  });
  return {
    listen: (address) => listenAt(server, address),
    async ready(port) {
      registry.join({
        scheme: certificate === undefined ? "http" : "https",
        host: endpoint?.host ?? (await advertisedHost(host)),
        port: endpoint?.port ?? port,
      });
      return { message: "The schema registry is ready", topic: properties.topic, signIn: sessions !== undefined };
    },
    async close() {
      await server.close();
      await registry[Symbol.asyncDispose]();
    },
  };
}

function siblingOf(token: string, { sasl }: KafkaOptions): SiblingServer {
  const login = sasl !== undefined && "username" in sasl ? `${sasl.username}:${sasl.password}` : undefined;
  const authorization = login === undefined ? undefined : `Basic ${Buffer.from(login).toString("base64")}`;
  return { token, authorization };
}

/** Throws `StartError` if the text is no address. */
function endpointIn(text: string): { readonly host: string; readonly port: number } {
  const url = URL.parse(`http://${text}`);
  if (url === null || url.host !== text.toLowerCase() || url.port === "")
    throw new StartError(`--endpoint ${text} is not an address such as registry-1:8081.`);
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) };
}
