/**
 * The authorizer settings of a node: `authorizer.class.name`, and the two keys that Kafka's StandardAuthorizer reads
 * itself.
 */
import { ConfigurationError } from "./configuration-error.ts";

/** The only supported authorizer; the node does not start with any other name. */
export const standardAuthorizerClassName = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/** The logger for authorization decisions. */
export const auditLoggerName = "kafka.authorizer.logger";

/** StandardAuthorizer reads these keys itself, so Kafka's configuration definitions do not list them. */
export const authorizerConfigKeys: ReadonlySet<string> = new Set(["super.users", "allow.everyone.if.no.acl.found"]);

export const groupsClaimKey = "samsa.oauthbearer.groups.claim";
export const groupsClaimOptionalKey = "samsa.oauthbearer.groups.claim.optional";

/** The claim of OAuth tokens that has the user's groups. */
export interface GroupsClaim {
  readonly name: string;
  /** The provider omits the claim for users without groups, and only for them. */
  readonly isOptional: boolean;
}

/** Returns undefined if ACLs cannot name groups. */
export function readGroupsClaim(properties: ReadonlyMap<string, string>): GroupsClaim | undefined {
  const name = properties.get(groupsClaimKey)?.trim();
  if (!name) return undefined;
  return { name, isOptional: properties.get(groupsClaimOptionalKey)?.trim().toLowerCase() === "true" };
}

export interface AuthorizerSettings {
  /** Principals that are allowed everything, regardless of ACLs. */
  readonly superUsers: ReadonlySet<string>;
  /** Whether access to a resource without ACLs is allowed. */
  readonly allowsWithoutAcl: boolean;
}

/** Returns undefined if no authorizer is configured, so that everything is allowed. Throws `ConfigurationError`. */
export function readAuthorizerSettings(properties: ReadonlyMap<string, string>): AuthorizerSettings | undefined {
  if ((properties.get("authorizer.class.name") ?? "").trim() === "") return undefined;
  const superUsers = (properties.get("super.users") ?? "")
    .split(";")
    .map((user) => user.trim())
    .filter((user) => user !== "");
  const nameless = superUsers.find((user) => !/^[^:]+:./s.test(user));
  if (nameless !== undefined)
    throw new ConfigurationError(
      `super.users contains ${nameless}, which is not a principal: expected User:name;User:other`,
    );
  const allows = (properties.get("allow.everyone.if.no.acl.found") ?? "").trim().toLowerCase() === "true";
  return { superUsers: new Set(superUsers), allowsWithoutAcl: allows };
}
