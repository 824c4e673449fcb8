/**
 * The process of `samsa registry`: reads all schemas, joins the other registries of the cluster, and serves requests
 * until a signal stops it.
 */
import type { KafkaOptions } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { createRealWorld } from "@samsa/env";
import { openRegistry, RegistryError } from "@samsa/registry/server";
import { clusterLogin } from "../http-security/cluster-login.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { People } from "../http-security/people.ts";
import { isFree } from "../process/free-ports.ts";
import { logToOutput } from "../process/log-lines.ts";
import { serveUntilSignal } from "../server-setup/serve-until-signal.ts";
import { setupOfFile } from "../server-setup/setup-of-file.ts";
import { setupOfNode } from "../server-setup/setup-of-node.ts";
import { hostForOthers } from "../settings/machine-name.ts";
import { usualRegistryPort } from "../settings/server-keys.ts";
import type { RegistryCommandOptions } from "./command.ts";
import { registryProperties } from "./registry-properties.ts";
import { createRegistryServer } from "./server.ts";
import { type Sibling, signInAt } from "./sign-in.ts";

/** Resolves when the registry has stopped. */
export async function runRegistry(options: RegistryCommandOptions): Promise<void> {
  process.title = "samsa registry";
  const logger = logToOutput(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  const { commandConfig, bootstrapServer: brokers, besideNode } = options;
  const endpoint = options.endpoint === undefined ? undefined : endpointIn(options.endpoint);
  const properties = registryProperties(commandConfig);
  const asked = { brokers, host: options.host, port: options.port, usualPort: usualRegistryPort };
  const setup = besideNode === true ? await setupOfNode() : await setupOfFile(commandConfig, asked, world);
  const { host, port, own, people: connection, voucher, certificate, siblingToken } = setup;
  if (!(await isFree(host, port)))
    throw new StartError(`Port ${port} is in use, perhaps by another registry. --port NUMBER chooses another.`);
  await using registry = await openRegistry({ ...own, ...properties, logger }).catch((error: unknown) => {
    throw error instanceof RegistryError ? new StartError(error.message) : error;
  });
  const people = connection && new People({ clock: world.clock, logIn: clusterLogin(connection, voucher) });
  // Without a login, a page in somebody's browser must not reach a registry that only this machine can reach.
  const ownNames = people === undefined && isLoopback(host) ? [endpoint?.host ?? "localhost"] : undefined;
  const server = createRegistryServer({
    registry,
    certificate,
    signIn: signInAt(people, properties.topic, siblingToken === undefined ? undefined : siblingOf(siblingToken, own)),
    ownNames,
  });
  await serveUntilSignal(server, {
    setup,
    logger,
    close: async () => people?.close(),
    async ready(port) {
      registry.join({
        scheme: certificate === undefined ? "http" : "https",
        host: endpoint?.host ?? (await hostForOthers(host)),
        port: endpoint?.port ?? port,
      });
      return { message: "The schema registry is ready", topic: properties.topic, signIn: people !== undefined };
    },
  });
}

function siblingOf(token: string, { sasl }: KafkaOptions): Sibling {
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
