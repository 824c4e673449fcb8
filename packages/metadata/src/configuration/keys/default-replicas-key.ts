/**
 * Not a setting. DescribeConfigs returns it only if a request names it, and only for a topic that took the default number
 * of replicas. The balancer may add replicas to such a topic.
 */
export const hasDefaultReplicasKey = "samsa.has.default.replicas";
