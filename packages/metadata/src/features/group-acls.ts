/**
 * Keeps nodes that ignore the ACLs of groups out of a cluster that uses them, because they would also ignore a DENY.
 *
 * Nodes declare their support and their use as features of their registration. Nobody finalizes these, so Apache Kafka
 * accepts them.
 */
import { groupsClaimKey, readGroupsClaim } from "../configuration/authorizer-settings.ts";
import type { ClusterImage, FeatureRange } from "../image/cluster-image.ts";
import { supportedFeatures } from "./feature-levels.ts";
import { nodeCoresFeature } from "./node-cores.ts";

const supportFeature = "samsa.group.acls";
const useFeature = "samsa.group.acls.enabled";

interface Registration {
  readonly id: number;
  readonly features: readonly FeatureRange[];
}

/** The features with which a node with these static settings registers. */
export function registrationFeatures(properties: ReadonlyMap<string, string>): FeatureRange[] {
  const own = readGroupsClaim(properties) === undefined ? [supportFeature] : [supportFeature, useFeature];
  const declared = own.map((name) => ({ name, minSupportedVersion: 0, maxSupportedVersion: 1 }));
  return [...supportedFeatures, ...declared, nodeCoresFeature];
}

/** Returns why this node may not have the setting. Removed controllers stay registered, so only voters count. */
export function groupsClaimError(
  { brokers, controllers }: ClusterImage,
  { nodeId, voterIds }: { readonly nodeId: number; readonly voterIds: readonly number[] },
): string | undefined {
  const nodes = [...brokers.values(), ...voterIds.flatMap((id) => controllers.get(id) ?? [])];
  const other = nodes.find((node) => node.id !== nodeId && !has(node, supportFeature));
  if (other === undefined) return undefined;
  return `${groupsClaimKey} is refused, because node ${other.id} runs Apache Kafka, which would ignore the ACLs of groups. Replace or remove that node first.`;
}

/** Returns why the node may not register. */
export function groupAclsRegistrationError({ brokers }: ClusterImage, node: Registration): string | undefined {
  if (has(node, supportFeature)) return undefined;
  const user = [...brokers.values()].find((broker) => broker.id !== node.id && has(broker, useFeature));
  return user && `Broker ${user.id} has ${groupsClaimKey}, which needs Samsa on all nodes.`;
}

function has({ features }: Registration, feature: string): boolean {
  return features.some(({ name }) => name === feature);
}
