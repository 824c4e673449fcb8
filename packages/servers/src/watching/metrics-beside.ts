/**
 * The metrics of the servers beside a node, which run in processes of their own, in Prometheus' text format. There is
 * one map for the process, because only `samsa start` runs such servers, and it has one node.
 */
export const metricsBeside = new Map<string, string>();
