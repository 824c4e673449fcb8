/**
 * All ACLs of one image, indexed by resource. Immutable; the next image's index shares what did not change, so that ten
 * thousand ACLs can be created one by one.
 */
import { BoundedMap } from "@samsa/env";
import { aclPatternType, aclWildcard } from "@samsa/protocol/acl-codes";
import type { AccessControlEntryRecord } from "@samsa/protocol/messages/access-control-entry-record";
import { SortedMap } from "./sorted-map.ts";

/** An ACL with the protocol's numeric codes. */
export type Acl = Omit<AccessControlEntryRecord, "id">;

const { LITERAL: literal, PREFIXED: prefixed } = aclPatternType;

/** Cached resources: a consumer of a thousand topics needs the ACLs of each with every fetch. */
const rememberedMax = 10_000;

export class AclIndex implements Iterable<Acl> {
  static readonly empty: AclIndex = new AclIndex(SortedMap.empty(), new Map());
  /** Sorted by resource type. */
  readonly #byResource: SortedMap<string, readonly Acl[]>;
  /** Length of a prefix → how many PREFIXED ACLs have a prefix of that length. */
  readonly #prefixLengths: ReadonlyMap<number, number>;
  readonly #remembered = new BoundedMap<string, (readonly Acl[])[]>(rememberedMax);

  private constructor(byResource: SortedMap<string, readonly Acl[]>, prefixLengths: ReadonlyMap<number, number>) {
    this.#byResource = byResource;
    this.#prefixLengths = prefixLengths;
  }

  /** `removed` must be the same objects as in the index. */
  withChanges({ removed = [], added = [] }: { removed?: Iterable<Acl>; added?: Iterable<Acl> }): AclIndex {
    const gone = new Set(removed);
    const come = Map.groupBy(added, keyOf);
    const changes = new Map<string, readonly Acl[] | undefined>();
    for (const key of new Set([...Array.from(gone, keyOf), ...come.keys()])) {
      const kept = (this.#byResource.get(key) ?? []).filter((acl) => !gone.has(acl));
      const acls = [...kept, ...(come.get(key) ?? [])];
      changes.set(key, acls.length === 0 ? undefined : acls);
    }
    const prefixLengths = new Map(this.#prefixLengths);
    const count = ({ patternType, resourceName: { length } }: Acl, difference: number) => {
      if (patternType !== prefixed) return;
      const left = (prefixLengths.get(length) ?? 0) + difference;
      if (left === 0) prefixLengths.delete(length);
      else prefixLengths.set(length, left);
    };
    for (const acl of gone) count(acl, -1);
    for (const acls of come.values()) for (const acl of acls) count(acl, 1);
    return new AclIndex(this.#byResource.withChanges(changes), prefixLengths);
  }

  *[Symbol.iterator](): IterableIterator<Acl> {
    for (const acls of this.#byResource.values()) yield* acls;
  }

  *ofType(resourceType: number): IterableIterator<Acl> {
    const start = resourceKey(resourceType, "", "");
    for (const [key, acls] of this.#byResource.entriesFrom(start)) {
      if (!key.startsWith(start)) return;
      yield* acls;
    }
  }

  /** Returns the ACLs that apply to the resource by its name, by `*` or by a prefix, grouped by pattern. */
  covering(resourceType: number, name: string): (readonly Acl[])[] {
    const key = resourceKey(resourceType, literal, name);
    let acls = this.#remembered.get(key);
    if (acls === undefined) {
      acls = this.#find(resourceType, name);
      this.#remembered.set(key, acls);
    }
    return acls;
  }

  has(acl: Acl): boolean {
    return this.#byResource.get(keyOf(acl))?.some((each) => isSame(each, acl)) ?? false;
  }

  #find(resourceType: number, name: string): (readonly Acl[])[] {
    const found = [this.#byResource.get(resourceKey(resourceType, literal, name))];
    if (name !== aclWildcard) found.push(this.#byResource.get(resourceKey(resourceType, literal, aclWildcard)));
    for (const length of this.#prefixLengths.keys()) {
      if (length > name.length) continue;
      found.push(this.#byResource.get(resourceKey(resourceType, prefixed, name.slice(0, length))));
    }
    return found.filter((acls) => acls !== undefined);
  }
}

function keyOf({ resourceType, patternType, resourceName }: Acl): string {
  return resourceKey(resourceType, patternType, resourceName);
}

function resourceKey(resourceType: number, patternType: number | "", name: string): string {
  return `${resourceType}:${patternType}${name}`;
}

/** Compares two ACLs of the same resource. */
function isSame(one: Acl, other: Acl): boolean {
  return (
    one.principal === other.principal &&
    one.host === other.host &&
    one.operation === other.operation &&
    one.permissionType === other.permissionType
  );
}
