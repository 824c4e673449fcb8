export { saslOptionsFromLogin, tokenExpiryMs, unverifiedClaims } from "./oauth-token.ts";
export { sendLoginHttpRequest } from "./web-request.ts";
