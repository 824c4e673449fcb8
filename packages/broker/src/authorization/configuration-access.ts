/**
 * Which resource is authorized when a client reads or changes configuration. Topics and groups have their own;
 * everything else belongs to the cluster.
 */
import { configResourceType } from "@samsa/protocol";
import { type AuthorizedResource, clusterResource } from "./authorizer.ts";

export interface ConfigurationResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export function aclResourceOfConfig({
  resourceType: type,
  resourceName: name,
}: ConfigurationResource): AuthorizedResource {
  if (type === configResourceType.topic) return { type: "TOPIC", name };
  return type === configResourceType.group ? { type: "GROUP", name } : clusterResource;
}
