export { saslOptionsOf } from "./oauth-token.ts";
export { sendWebRequest } from "./web-request.ts";
