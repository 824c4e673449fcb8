/** Which of the source's topics a follower or a promotion acts on. */
import type { ExportedClusterMetadata } from "../backup/backup-client.ts";
import { schemasTopic } from "../backup/restore-plan.ts";
import { compileAnchoredPattern, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import { type Link, problemOf } from "./link.ts";

/** A cluster's own monitoring writes to these as long as it runs, so a promotion does not wait for their clients. */
export const monitoringTopics =
  /^(?:__(?:strimzi|amazon_msk|redhat_strimzi)_canary.*|_confluent[-_](?:metrics|monitoring|telemetry|balancer|controlcenter).*|__confluent\.support\.metrics|__(?:Kafka)?CruiseControl.*|strimzi\.cruisecontrol\..*|(?:xinfra|kafka)-monitor-topic|kminion-end-to-end)$/;

export function matchesAny(patterns: readonly string[] | undefined, name: string): boolean {
  return patterns?.some((text) => compileAnchoredPattern(text).test(name)) === true;
}

/** A name or pattern that matches nothing is no error, because its topics may be created later. */
export function selectTopics(link: Link, names: readonly string[], target: ExportedClusterMetadata): string[] {
  const { topics: requested, exclude, followed, isPromotion } = link.options;
  const topics = names.map((name) => ({ name }));
  const matching = (text: string): string[] => {
    try {
      return selectRequestedTopics(topics, [text]).map(({ name }) => name);
    } catch (error) {
      if (text !== schemasTopic) link.warnOnce(`In the source: ${problemOf(error)}`);
      return [];
    }
  };
  const ofFollowers = isPromotion ? target.followerReports.flatMap(({ excluded }) => excluded) : [];
  const mayGetCopy = (name: string): boolean =>
    !followed && (requested?.includes(name) || !matchesAny(ofFollowers, name));
  // Records cannot be decoded without their schemas, so a pattern such as _.* does not exclude them.
  const isExcluded = (name: string): boolean =>
    name === schemasTopic && !isPromotion ? exclude?.includes(name) === true : matchesAny(exclude, name);
  const selected = [...new Set(requested?.flatMap(matching) ?? names)].filter(
    (name) => !isExcluded(name) && (target.standbyTopics.has(name) || mayGetCopy(name)),
  );
  const { auditTopic } = target;
  if (!selected.includes(auditTopic) || target.standbyTopics.has(auditTopic)) return selected;
  link.warnOnce(`${auditTopic} is not copied, because the standby has the same name in samsa.audit.topic.`);
  return selected.filter((name) => name !== auditTopic);
}
