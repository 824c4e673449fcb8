/** The reference of Samsa's own settings: those of a node, of its servers and of topics. */
import { samsaTopicKeys } from "../../packages/metadata/src/configuration/keys/samsa-topic-keys.ts";
import { renamedConfigKeys } from "../../packages/samsa/src/settings/renamed-keys.ts";
import { samsaNodeSettingKeys } from "../../packages/samsa/src/settings/samsa-keys.ts";
import {
  commonServerSettingKeys,
  type SettingDefinition,
  serverDefinitions,
  settingKeysOfServer,
} from "../../packages/servers/src/index.ts";
import { code, description, page, table } from "./markdown.ts";

function keyTable(keys: readonly SettingDefinition[]): string {
  return table(
    ["setting", "default", "meaning"],
    keys.map(({ key, defaultValue, description: text }) => [
      code(key),
      defaultValue === undefined ? "" : code(defaultValue),
      description(key, text.charAt(0).toUpperCase() + text.slice(1)),
    ]),
  );
}

export function settingsPage(): string {
  return page("Settings", [
    "Nodes and topics have Apache Kafka's settings, with [some gaps](limits.md#configuration-keys-that-stop-the-start). This page lists those that Samsa adds. Apache Kafka ignores them with a warning, so both can use the same `server.properties`.",
    "A node reads its settings at the start only: from [its configuration file](../start/running.md#with-a-configuration-file), from `--override KEY=VALUE`, or [in a container](../start/docker.md) from variables such as `KAFKA_SAMSA_SERVERS`.",
    "## Node",
    keyTable(samsaNodeSettingKeys),
    "## Servers",
    "[Running a node](../start/running.md#the-servers) describes the servers and their flags.",
    keyTable(commonServerSettingKeys),
    ...serverDefinitions.flatMap((server) => [
      `### \`${server.name}\`: ${server.title}`,
      keyTable(settingKeysOfServer(server)),
    ]),
    "## Topics",
    "`npx samsa configs alter topic orders KEY=VALUE` changes one at any time. Nodes of Apache Kafka ignore them. If such a node is the active controller, it refuses to set them.",
    keyTable(
      samsaTopicKeys.map((key) => ({ key: key.name, defaultValue: key.default, description: key.documentation })),
    ),
    "## Deprecated names",
    "These names keep working.",
    table(
      ["deprecated", "current"],
      [...renamedConfigKeys].map((names) => names.map(code)),
    ),
  ]);
}
