/**
 * The access that no longer follows the source after a promotion. Locking a moved client out of the source must not lock
 * it out of the standby.
 */
import type { Acl } from "@samsa/client/internals";
import type { ExportedClusterMetadata } from "../../backup/backup-client.ts";

const everybody = "User:*";

export class MovedClients {
  readonly #promoted: string[] = [];
  readonly #followed: string[] = [];
  /** Those with access to a promoted topic. */
  readonly #principals: ReadonlySet<string>;

  /** `acls` are the standby's; undefined if it has no authorizer. */
  constructor({ standbyTopics }: ExportedClusterMetadata, acls: readonly Acl[] | undefined) {
    for (const [name, { source }] of standbyTopics) (source === undefined ? this.#promoted : this.#followed).push(name);
    const grants = acls?.filter((acl) => acl.permissionType !== "DENY" && covers(acl, this.#promoted));
    const principals = grants?.map(({ principal }) => principal) ?? [everybody];
    this.#principals = new Set(this.#promoted.length === 0 ? [] : principals);
  }

  has(principal: string): boolean {
    const moved = this.#principals;
    return moved.has(principal) || moved.has(everybody) || (principal === everybody && moved.size > 0);
  }

  /** Whether the source's addition or removal of an ACL applies to the standby. */
  follows(acl: Acl, isRemoved: boolean): boolean {
    const restricts = isRemoved !== (acl.permissionType === "DENY");
    // A moved client also needs its groups and transactional ids.
    if (acl.resourceType !== "TOPIC") return !restricts || !this.has(acl.principal);
    return !covers(acl, this.#promoted) || (!restricts && covers(acl, this.#followed));
  }
}

function covers({ resourceType, resourceName, patternType }: Acl, topics: readonly string[]): boolean {
  if (resourceType !== "TOPIC") return false;
  return topics.some((name) =>
    patternType === "PREFIXED" ? name.startsWith(resourceName) : resourceName === name || resourceName === "*",
  );
}
