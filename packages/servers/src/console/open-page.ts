/** The console's port in the node's process, which serves metrics and health itself and passes other connections on. */
import { createServer } from "node:net";
import type { AttachedServer, Attachment } from "../definition/define-server.ts";
import { metricsWantToken } from "../http-security/open-listener.ts";
import { metricsSettingsOf } from "../settings/metrics-settings.ts";
import {
  firstBytesOnly,
  isEncryptedHead,
  isForWatchers,
  readFirstBytes,
  sendToHttps,
  watchers,
} from "./first-bytes.ts";
import { PageConnections } from "./page-connections.ts";
import type { ToNode } from "./page-messages.ts";

/** Rejects with `StartError`, or with the system's error if the port cannot be opened. */
export async function openPage(attached: AttachedServer<unknown>): Promise<Attachment> {
  const { config, watched, address } = attached;
  const { host, hosts } = address;
  const { isHttps } = attached.access();
  const { token } = metricsSettingsOf(config.layers.fixed);
  const watch = watchers({ node: watched, access: { token, isSecured: metricsWantToken(config, host), names: hosts } });
  const connections = new PageConnections(attached);
  const server = createServer(firstBytesOnly, (connection) =>
    readFirstBytes(connection, (head) => {
      if (isForWatchers(head)) watch(connection, head);
      else if (isHttps && !isEncryptedHead(head)) sendToHttps(connection, head);
      else connections.take(connection, head);
    }),
  );
  await new Promise<void>((resolve, reject) => {
    // The listener stays registered: later errors, such as EMFILE, concern single connections only.
    server.on("error", reject);
    server.listen({ port: address.port, ...(host === "" ? {} : { host }) }, resolve);
  });
  const bound = server.address();
  return {
    isOnDemand: true,
    port: typeof bound === "object" && bound !== null ? bound.port : address.port,
    receive: (message: ToNode) => void connections.receive(message),
    ready: () => connections.ready(),
    ended: () => connections.ended(),
    close() {
      server.close();
      connections.close();
    },
  };
}
