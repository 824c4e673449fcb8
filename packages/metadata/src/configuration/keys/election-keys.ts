/** The setting of elections without a clean candidate. Topics and the cluster's default have the same key. */

export const waitForAllReplicasKey = "samsa.election.wait.for.all.replicas";

/** For the cluster's default. Returns undefined if the value is valid or not set. */
export function waitForAllReplicasError(properties: ReadonlyMap<string, string>): string | undefined {
  const value = properties.get(waitForAllReplicasKey);
  if (value === undefined || /^(true|false)$/i.test(value.trim())) return undefined;
  return `Invalid value ${value} for configuration ${waitForAllReplicasKey}: expected true or false`;
}
