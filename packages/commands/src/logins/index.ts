export { saslOptionsFromLogin } from "./oauth-token.ts";
export { sendWebRequest } from "./web-request.ts";
