/** The claims of a token, and whether they are sufficient for a login. Signatures are verified elsewhere. */
import type { GroupsClaim } from "@samsa/metadata/configuration";
import { unknownGroups } from "@samsa/protocol/acl-codes";
import { tokenGroupsBytesMax } from "../../limits.ts";
import { LoginRefusedError } from "../conversation.ts";

export interface ValidatedToken {
  readonly user: string;
  /** When the token expires, by the wall clock. */
  readonly endsMs: number;
  /** Such as `Group:payments`, or `unknownGroups`; undefined unless a claim for groups is configured. */
  readonly groups?: ReadonlySet<string>;
}

/** Throws `LoginRefusedError`, or rejects with it. */
export type TokenValidator = (token: string) => ValidatedToken | Promise<ValidatedToken>;

export interface JwtClaimRules {
  readonly clockSkewMs: number;
  readonly subjectClaim: string;
  readonly scopeClaim: string;
  readonly groupsClaim?: GroupsClaim | undefined;
  readonly requiredScopes?: readonly string[];
  readonly needsIssuedAt?: boolean;
  readonly issuer?: string | undefined;
  /**
   * The token must have one of these audiences. If undefined, a token with any audience is refused, because it is for
   * somebody else.
   */
  readonly audiences?: readonly string[];
}

/** Validates the claims in `text` (JSON). `nowMs` is the wall clock's time. */
export function validateJwtClaims(text: string, rules: JwtClaimRules, nowMs: number): ValidatedToken {
  const claims = claimsOf(text);
  const endsMs = endOf(claims, rules, nowMs);
  const { issuer, audiences, requiredScopes = [] } = rules;
  if (issuer !== undefined && claims.get("iss") !== issuer)
    throw invalidTokenError("has another issuer than sasl.oauthbearer.expected.issuer");
  if (audiences !== undefined) requireAudience(claims.get("aud"), audiences);
  const scopes = textsOf(claims.get(rules.scopeClaim) ?? []);
  if (scopes === undefined) throw invalidTokenError("has a scope that is not a string");
  const missing = requiredScopes.filter((scope) => !scopes.includes(scope));
  if (missing.length > 0)
    throw invalidTokenError(
      "has no scope",
      JSON.stringify({ status: "insufficient_scope", scope: requiredScopes.join(" ") }),
    );
  const user = claims.get(rules.subjectClaim);
  if (typeof user !== "string" || user.trim() === "") throw invalidTokenError("has no subject");
  const { groupsClaim } = rules;
  return { user: user.trim(), endsMs, ...(groupsClaim !== undefined && { groups: groupsOf(claims, groupsClaim) }) };
}

/** A token whose groups cannot be read is refused, because a DENY for one of them would not apply. */
function groupsOf(claims: ReadonlyMap<string, unknown>, { name, isOptional }: GroupsClaim): ReadonlySet<string> {
  const [first = "", ...path] = name.split(".");
  const claim = claims.get(name) ?? path.reduce(fieldOf, claims.get(first));
  // Entra ID does this for a user with more than 200 groups.
  const isLinked = fieldOf(claims.get("_claim_names"), name) !== undefined;
  if (claim === undefined && isLinked)
    throw invalidTokenError(`has a link instead of the claim ${name}, because the user has too many groups`);
  if (claim === undefined || claim === null)
    return new Set(isOptional && isOmitted(claims, first, path) ? [] : [unknownGroups]);
  const groups = [claim].flat();
  if (!groups.every((group) => typeof group === "string"))
    throw invalidTokenError(`has a claim ${name} that is neither a string nor a list of strings`);
  if (Buffer.byteLength(groups.join()) > tokenGroupsBytesMax)
    throw invalidTokenError(`has more than ${tokenGroupsBytesMax} bytes in the claim ${name}`);
  return new Set([...groups.map((group) => `Group:${group}`), ...(isLinked ? [unknownGroups] : [])]);
}

/** Whether a missing claim was left out, and is neither stored elsewhere nor inside a value of the wrong type. */
function isOmitted(claims: ReadonlyMap<string, unknown>, first: string, path: readonly string[]): boolean {
  if (claims.has("_claim_names") || claims.has("hasgroups")) return false;
  const parents = path.map((_, depth) => path.slice(0, depth).reduce(fieldOf, claims.get(first)));
  return parents.every((parent) => parent === undefined || (typeof parent === "object" && !Array.isArray(parent)));
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null && Object.hasOwn(value, name)
    ? Reflect.get(value, name)
    : undefined;
}

/** The default message for the client is Apache Kafka's. */
export function invalidTokenError(reason: string, clientMessage = '{"status":"invalid_token"}'): LoginRefusedError {
  return new LoginRefusedError(`the token ${reason}`, clientMessage);
}

function claimsOf(text: string): ReadonlyMap<string, unknown> {
  let claims: unknown;
  try {
    claims = JSON.parse(text);
  } catch {}
  if (typeof claims !== "object" || claims === null) throw invalidTokenError("cannot be parsed");
  return new Map(Object.entries(claims));
}

function endOf(
  claims: ReadonlyMap<string, unknown>,
  { clockSkewMs, needsIssuedAt = false }: JwtClaimRules,
  nowMs: number,
): number {
  const timeMs = (name: string, isNeeded: boolean) => {
    const seconds = claims.get(name);
    if (seconds === undefined && !isNeeded) return undefined;
    if (typeof seconds !== "number" || !Number.isFinite(seconds)) throw invalidTokenError(`has no claim ${name}`);
    return seconds * 1000;
  };
  const endMs = timeMs("exp", true) ?? 0;
  const beginMs = timeMs("nbf", false) ?? 0;
  timeMs("iat", needsIssuedAt);
  if (endMs + clockSkewMs <= nowMs) throw invalidTokenError("has expired");
  if (beginMs - clockSkewMs > nowMs) throw invalidTokenError("is not valid yet");
  // Allows for a difference between this clock and the issuer's.
  return endMs > nowMs ? endMs : endMs + clockSkewMs;
}

function requireAudience(claim: unknown, expected: readonly string[]): void {
  if (claim === undefined && expected.length === 0) return;
  const meant = textsOf(claim) ?? [];
  if (!meant.some((each) => expected.includes(each)))
    throw invalidTokenError("has another audience than sasl.oauthbearer.expected.audience");
}

/** Accepts a string or a list of strings. */
function textsOf(value: unknown): readonly string[] | undefined {
  const values = Array.isArray(value) ? value : [value];
  return values.every((each) => typeof each === "string" && each.trim() !== "") ? values : undefined;
}
