export { createAuthenticator } from "./login.ts";
export { createRegistryServer } from "./server.ts";
