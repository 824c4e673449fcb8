/** Opens the schema registry: reads all schemas, and joins the other registries of the cluster once it listens. */
import type { KafkaOptions } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { openRegistry, RegistryError, registryUrlOf } from "@samsa/registry/server";
import { listenOnAddress } from "../http-security/api-server.ts";
import type { ServerCommandOptions } from "../server-setup/server-command.ts";
import type { OpenedServer, ServerContext } from "../server-setup/setup.ts";
import { resolveAdvertisedHost } from "../settings/machine-name.ts";
import { createAuthenticator } from "./login.ts";
import { readRegistryProperties } from "./registry-properties.ts";
import { createRegistryServer } from "./server.ts";

export async function openServer(
  { world, host, nodeHost, own, sessions, certificate, node, http }: ServerContext,
  options: Pick<ServerCommandOptions, "commandConfig" | "endpoint"> & { readonly peerKey?: string | undefined },
): Promise<OpenedServer> {
  const endpoint = options.endpoint === undefined ? undefined : endpointIn(options.endpoint);
  const properties = readRegistryProperties(options.commandConfig);
  const registry = await openRegistry({ ...own, ...properties, logger: world.logger }).catch((error: unknown) => {
    throw error instanceof RegistryError ? new StartError(error.message, { cause: error }) : error;
  });
  let ownUrl: string | undefined;
  const token = node?.siblingToken;
  const sibling =
    token === undefined
      ? undefined
      : { token, authorization: basicAuthorizationOf(own), peerKey: options.peerKey, ownUrl: () => ownUrl };
  const server = createRegistryServer({
    ...http,
    registry,
    authenticate: createAuthenticator(sessions, properties.topic, sibling),
  });
  return {
    listen: (address) => listenOnAddress(server, address),
    async ready(port) {
      const address = {
        scheme: certificate === undefined ? "http" : "https",
        host: endpoint?.host ?? (await resolveAdvertisedHost(host, nodeHost, certificate?.options.cert)),
        port: endpoint?.port ?? port,
      } as const;
      ownUrl = registryUrlOf(address);
      registry.join(address);
      return { message: "The schema registry is ready", topic: properties.topic, signIn: sessions !== undefined };
    },
    async close() {
      await server.close();
      await registry[Symbol.asyncDispose]();
    },
  };
}

function basicAuthorizationOf({ sasl }: KafkaOptions): string | undefined {
  const login = sasl !== undefined && "username" in sasl ? `${sasl.username}:${sasl.password}` : undefined;
  return login === undefined ? undefined : `Basic ${Buffer.from(login).toString("base64")}`;
}

/** Throws `StartError` if the text is no address. */
function endpointIn(text: string): { readonly host: string; readonly port: number } {
  // A URL with the scheme http would drop the port 80.
  const url = URL.parse(`tcp://${text.toLowerCase()}`);
  if (url === null || url.host !== text.toLowerCase() || url.port === "")
    throw new StartError(`--endpoint ${text} is not an address such as registry-1:8081.`);
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) };
}
