/** The documentation of settings that brokers return, one sentence each. The wording is our own, not Kafka's. */
import type { ConfigScope } from "../keys/config-definition.ts";
import { samsaTopicKeys } from "../keys/samsa-topic-keys.ts";
import { topicSynonyms } from "../synonyms.ts";
import { brokerConfigDocs } from "./broker-meanings.ts";
import { clientMetricsConfigDocs, groupConfigDocs } from "./group-meanings.ts";
import { securityConfigDocs } from "./security-meanings.ts";
import { topicConfigDocs } from "./topic-meanings.ts";

/** Broker settings that are the defaults of topic and group settings, under their own names. */
function defaultsOfBrokers(): [string, string][] {
  const ofTopics = Array.from(topicSynonyms, ([name, synonyms]): [string, string][] =>
    synonyms.map((synonym) => [synonym.name, `Topic default: ${topicConfigDocs[name]}`]),
  );
  const ofGroups = Object.entries(groupConfigDocs).map(([name, meaning]): [string, string] => [
    `group.${name}`,
    `Group default: ${meaning}`,
  ]);
  return [...ofTopics.flat(), ...ofGroups];
}

const meanings: Readonly<Partial<Record<ConfigScope, ReadonlyMap<string, string>>>> = {
  topic: new Map([
    ...Object.entries(topicConfigDocs),
    ...samsaTopicKeys.map(({ name, meaning }) => [name, meaning] as const),
  ]),
  group: new Map(Object.entries(groupConfigDocs)),
  "client-metrics": new Map(Object.entries(clientMetricsConfigDocs)),
  broker: new Map([...defaultsOfBrokers(), ...Object.entries(brokerConfigDocs), ...Object.entries(securityConfigDocs)]),
};

/** Returns undefined for unknown settings and for Kafka's internal ones. */
export function configDocumentation(scope: ConfigScope, name: string): string | undefined {
  return meanings[scope]?.get(name);
}
