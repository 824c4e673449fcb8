/** The documentation of settings that brokers return, one sentence each. The wording is our own, not Kafka's. */
import type { ConfigScope } from "../keys/config-definition.ts";
import { samsaTopicKeys } from "../keys/samsa-topic-keys.ts";
import { topicConfigSynonyms } from "../synonyms.ts";
import { brokerConfigDocs } from "./broker-configs.ts";
import { clientMetricsConfigDocs, groupConfigDocs } from "./group-configs.ts";
import { securityConfigDocs } from "./security-configs.ts";
import { topicConfigDocs } from "./topic-configs.ts";

/** Broker settings that are the defaults of topic and group settings, under their own names. */
function defaultsOfBrokers(): [string, string][] {
  const ofTopics = Array.from(topicConfigSynonyms, ([name, synonyms]): [string, string][] =>
    synonyms.map((synonym) => [synonym.name, `Topic default: ${topicConfigDocs[name]}`]),
  );
  const ofGroups = Object.entries(groupConfigDocs).map(([name, documentation]): [string, string] => [
    `group.${name}`,
    `Group default: ${documentation}`,
  ]);
  return [...ofTopics.flat(), ...ofGroups];
}

const configDocs: Readonly<Partial<Record<ConfigScope, ReadonlyMap<string, string>>>> = {
  topic: new Map([
    ...Object.entries(topicConfigDocs),
    ...samsaTopicKeys.map(({ name, documentation }) => [name, documentation] as const),
  ]),
  group: new Map(Object.entries(groupConfigDocs)),
  "client-metrics": new Map(Object.entries(clientMetricsConfigDocs)),
  broker: new Map([...defaultsOfBrokers(), ...Object.entries(brokerConfigDocs), ...Object.entries(securityConfigDocs)]),
};

/** Returns undefined for unknown settings and for Kafka's internal ones. */
export function configDocumentation(scope: ConfigScope, name: string): string | undefined {
  return configDocs[scope]?.get(name);
}
