export { saslOptionsFromLogin } from "./oauth-token.ts";
export { sendLoginHttpRequest } from "./web-request.ts";
