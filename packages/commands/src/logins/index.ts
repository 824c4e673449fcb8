export { sendWebRequest } from "./ask-web.ts";
export { saslOptionsOf } from "./own-token.ts";
