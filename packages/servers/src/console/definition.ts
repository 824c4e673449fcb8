/** The console of a node. The node listens on its port, and the first connection starts its process. */
import { StartError } from "@samsa/commands/calling";
import { defineServer } from "../definition/define-server.ts";
import { findListenerForUsers } from "../http-security/login-listener.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { readBooleanSetting } from "../settings/setting-values.ts";

export interface ConsoleSettings {
  readonly isReadOnly: boolean;
}

const readOnlyKey = "samsa.console.read.only";

export const consoleServer = defineServer<ConsoleSettings>({
  name: "console",
  title: "console",
  folder: "console",
  processTitle: "samsa console",
  defaultPort: 9080,
  keys: [
    { key: readOnlyKey, defaultValue: false, description: "Whether the console refuses all changes to the cluster." },
  ],
  uses: ["registry", "connect", "sql", "tables"],
  actsAsNode: false,
  settings: (properties) => ({ isReadOnly: readBooleanSetting(properties, readOnlyKey) }),
  access(config, { host }) {
    const listener = findListenerForUsers(config, host);
    if (listener === undefined)
      throw new StartError(
        "no listener supports logins with a password. samsa console --command-config FILE runs one with a single user",
      );
    return { listener, isHttps: listener.withCertificate !== undefined && !isLoopback(host) };
  },
  attach: async (server) => (await import("./open-console.ts")).openConsole(server),
});
