/** The principals of a delegation token. Records store them as one text, requests as type and name. */
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";

export interface PrincipalParts {
  readonly principalType: string;
  readonly principalName: string;
}

/** For example `User:shop`. */
export function formatPrincipal({ principalType, principalName }: PrincipalParts): string {
  return `${principalType}:${principalName}`;
}

export function parsePrincipal(text: string): PrincipalParts {
  const colon = text.indexOf(":");
  return { principalType: text.slice(0, colon), principalName: text.slice(colon + 1) };
}

/** Owners and renewers have the same rights, but a login with the token is always as the owner. */
export function isOwnerOrRenewer({ owner, renewers }: DelegationTokenRecord, principal: string): boolean {
  return owner === principal || renewers.includes(principal);
}
