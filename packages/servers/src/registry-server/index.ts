export { createRegistryServer } from "./server.ts";
export { signInAt } from "./sign-in.ts";
