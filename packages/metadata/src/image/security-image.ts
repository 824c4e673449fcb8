/**
 * ACLs, SCRAM credentials and delegation tokens. The original records are kept, so that a snapshot loses nothing and an
 * authorizer can use them.
 */
import type { AccessControlEntryRecord } from "@samsa/protocol/messages/access-control-entry-record";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import type { RemoveAccessControlEntryRecord } from "@samsa/protocol/messages/remove-access-control-entry-record";
import type { RemoveDelegationTokenRecord } from "@samsa/protocol/messages/remove-delegation-token-record";
import type { RemoveUserScramCredentialRecord } from "@samsa/protocol/messages/remove-user-scram-credential-record";
import type { UserScramCredentialRecord } from "@samsa/protocol/messages/user-scram-credential-record";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { AclIndex } from "./acl-index.ts";
import { MapDelta } from "./map-delta.ts";
import { SortedMap } from "./sorted-map.ts";

export class SecurityImage {
  /** ACLs by uuid. */
  readonly accessControlEntries: SortedMap<string, AccessControlEntryRecord>;
  /** The same ACLs, indexed for the authorizer. */
  readonly acls: AclIndex;
  /** Credentials by mechanism number, ":" and user name. */
  readonly scramCredentials: SortedMap<string, UserScramCredentialRecord>;
  /** Tokens by id. */
  readonly delegationTokens: SortedMap<string, DelegationTokenRecord>;

  constructor(parts: Omit<SecurityImage, "records" | "scramCredential">) {
    this.accessControlEntries = parts.accessControlEntries;
    this.acls = parts.acls;
    this.scramCredentials = parts.scramCredentials;
    this.delegationTokens = parts.delegationTokens;
  }

  /** Returns the user's credential for the mechanism, or undefined if there is none. */
  scramCredential(mechanism: number, name: string): UserScramCredentialRecord | undefined {
    return this.scramCredentials.get(scramKey({ mechanism, name }));
  }

  *records(): IterableIterator<MetadataRecord> {
    for (const message of this.accessControlEntries.values()) {
      yield { type: "AccessControlEntryRecord", version: 0, message };
    }
    for (const message of this.scramCredentials.values()) {
      yield { type: "UserScramCredentialRecord", version: 0, message };
    }
    for (const message of this.delegationTokens.values()) yield { type: "DelegationTokenRecord", version: 0, message };
  }
}

export const emptySecurityImage = new SecurityImage({
  accessControlEntries: SortedMap.empty(),
  acls: AclIndex.empty,
  scramCredentials: SortedMap.empty(),
  delegationTokens: SortedMap.empty(),
});

export class SecurityDelta {
  readonly #base: SecurityImage;
  readonly #accessControlEntries: MapDelta<string, AccessControlEntryRecord>;
  readonly #scramCredentials: MapDelta<string, UserScramCredentialRecord>;
  readonly #delegationTokens: MapDelta<string, DelegationTokenRecord>;

  constructor(base: SecurityImage) {
    this.#base = base;
    this.#accessControlEntries = new MapDelta(base.accessControlEntries);
    this.#scramCredentials = new MapDelta(base.scramCredentials);
    this.#delegationTokens = new MapDelta(base.delegationTokens);
  }

  replayAccessControlEntry(record: AccessControlEntryRecord): void {
    this.#accessControlEntries.set(record.id, record);
  }

  replayRemoveAccessControlEntry(record: RemoveAccessControlEntryRecord): void {
    this.#accessControlEntries.delete(record.id);
  }

  replayScramCredential(record: UserScramCredentialRecord): void {
    this.#scramCredentials.set(scramKey(record), record);
  }

  replayRemoveScramCredential(record: RemoveUserScramCredentialRecord): void {
    this.#scramCredentials.delete(scramKey(record));
  }

  replayDelegationToken(record: DelegationTokenRecord): void {
    this.#delegationTokens.set(record.tokenId, record);
  }

  replayRemoveDelegationToken(record: RemoveDelegationTokenRecord): void {
    this.#delegationTokens.delete(record.tokenId);
  }

  removeUnmentioned(): void {
    for (const part of [this.#accessControlEntries, this.#scramCredentials, this.#delegationTokens]) {
      part.removeUnmentioned();
    }
  }

  apply(): SecurityImage {
    const accessControlEntries = this.#accessControlEntries.apply();
    const scramCredentials = this.#scramCredentials.apply();
    const delegationTokens = this.#delegationTokens.apply();
    const same =
      accessControlEntries === this.#base.accessControlEntries &&
      scramCredentials === this.#base.scramCredentials &&
      delegationTokens === this.#base.delegationTokens;
    if (same) return this.#base;
    return new SecurityImage({ accessControlEntries, acls: this.#changedAcls(), scramCredentials, delegationTokens });
  }

  #changedAcls(): AclIndex {
    const { base, changes } = this.#accessControlEntries;
    if (changes.size === 0) return this.#base.acls;
    const removed = Array.from(changes.keys(), (id) => base.get(id)).filter((entry) => entry !== undefined);
    const added = [...changes.values()].filter((entry) => entry !== undefined);
    return this.#base.acls.withChanges({ removed, added });
  }
}

function scramKey(record: { mechanism: number; name: string }): string {
  return `${record.mechanism}:${record.name}`;
}
