/** What handlers may know about the connection of a request. */
import type { AclOperation } from "@samsa/protocol/acl-codes";
import type { AclRequester, AuthorizedResource, PermissionCheckPurpose } from "../authorization/authorizer.ts";
import type { ConnectionLogin } from "../logins/connection-login.ts";

export interface ClientConnection extends AclRequester {
  readonly id: number;
  /** Undefined if a broker forwarded the request. */
  readonly remotePort?: number;
  readonly listenerName: string;
  readonly role: ListenerRole;
  /** A broker forwarded the client's request (Envelope). */
  readonly isForwarded?: true;
  /**
   * The client software's name and version from ApiVersions (KIP-511); "unknown" before. `address`: the client's address
   * if it is a web page behind a gateway.
   */
  readonly client: { name: string; version: string; address?: string };
  /** Undefined if the listener has no authentication, and if a broker forwarded the request. */
  readonly login?: ConnectionLogin | undefined;
  /** Whether a response may contain file ranges. */
  readonly sendsRanges?: boolean;
  /** Calls `callback` once when the connection has closed. Undefined if a broker forwarded the request. */
  whenOver?(callback: () => void): void;
  /** Whether the client's principal is authorized for the operation. */
  allows(operation: AclOperation, resource: AuthorizedResource, purpose?: PermissionCheckPurpose): boolean;
}

/** Which table of handlers a listener serves. */
export type ListenerRole = "broker" | "controller";
