/** The Connect worker of a node, and what its connectors may use on the machine. */

import { splitCommaList } from "@samsa/env";
import { createMissingServerWarning, defineServer } from "../definition/define-server.ts";
import { passwordAccessRule } from "../definition/password-access.ts";
import { readBooleanSetting } from "../settings/setting-values.ts";

export interface ConnectSettings {
  /** Folders for the files of connectors. */
  readonly files?: readonly string[];
  /** Folders with connectors of the user. */
  readonly connectors?: readonly string[];
  /** Ports, or HOST:PORT, that connectors may listen on. */
  readonly webhooks?: readonly string[];
  readonly secretEnv?: readonly string[];
  readonly secretFile?: readonly string[];
  readonly hasTemporarySlots?: boolean;
}

const temporarySlotsKey = "samsa.connect.temporary.slots";

const options = {
  files: {
    flags: "--files <folder>",
    description: "a folder whose files connectors may read and write",
    key: "samsa.connect.files",
    isList: true,
    isPath: true,
  },
  connectors: {
    flags: "--connectors <source>",
    description: "a folder or an installed npm package with custom connectors and transforms",
    key: "samsa.connect.connectors",
    isList: true,
    isPath: true,
  },
  webhooks: {
    flags: "--webhooks <[host:]port>",
    description: "a port on which webhook connectors may listen; 127.0.0.1 without a host",
    key: "samsa.connect.webhooks",
    isList: true,
  },
  secretEnv: {
    flags: "--secret-env <name>",
    description: "a variable that connectors may use as $" + "{env:NAME}",
    key: "samsa.connect.secret.env",
    isList: true,
  },
  secretFile: {
    flags: "--secret-file <name=path>",
    description: "a file of keys and values that connectors may use as $" + "{file:NAME:KEY}",
    key: "samsa.connect.secret.files",
    isList: true,
  },
} as const;

export const connectServer = defineServer<ConnectSettings>({
  name: "connect",
  title: "Connect worker",
  folder: "connect-server",
  processTitle: "samsa connect worker",
  defaultPort: 8083,
  flag: "also start a Connect worker for clients of Kafka Connect",
  options: Object.values(options),
  keys: [
    {
      key: temporarySlotsKey,
      defaultValue: false,
      description:
        "Whether the PostgreSQL sources that are created here get `slot.temporary=true`. `samsa dev` sets it.",
    },
  ],
  uses: ["registry", "tables"],
  actsAsNode: true,
  settings: (properties) => ({
    ...Object.fromEntries(
      Object.entries(options).map(([name, { key }]) => [name, splitCommaList(properties.get(key))]),
    ),
    hasTemporarySlots: readBooleanSetting(properties, temporarySlotsKey),
  }),
  access: passwordAccessRule("connect", "run samsa connect worker --command-config FILE, which uses a single user"),
  missing: createMissingServerWarning(
    "connect-configs",
    "The cluster has the topics of Kafka Connect, but this node runs no Connect worker. Unless one runs elsewhere, no connector runs. --connect starts it",
  ),
});
