/** What a sink's `topics.regex` selects. */
import { compileRegex } from "../transforms/patterns.ts";

/** They have passwords, statements, and the state of queries. */
const ofServices = /^(?:_samsa-|_confluent-|_schemas$|connect-(?:configs|offsets|status)$)/;

/** A topic of a service is only read by its name. `storageTopics`: those of this worker, which can have any names. */
export function sinkTopicMatcher(regex: string, storageTopics: readonly string[]): (topic: string) => boolean {
  const pattern = compileRegex(regex);
  return (topic) =>
    topic === regex || (pattern.matches(topic) && !ofServices.test(topic) && !storageTopics.includes(topic));
}
