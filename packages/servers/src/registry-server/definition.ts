/** The schema registry of a node. */
import { createMissingServerWarning, defineServer } from "../definition/define-server.ts";
import { passwordAccessRule } from "../definition/password-access.ts";
import { derivePeerKey } from "./peer-token.ts";

export const registryServer = defineServer({
  name: "registry",
  title: "schema registry",
  folder: "registry-server",
  processTitle: "samsa registry",
  defaultPort: 8081,
  flag: "also start a schema registry for clients of Confluent's",
  actsAsNode: true,
  settings: (properties) => ({ peerKey: derivePeerKey(properties) }),
  access: passwordAccessRule("registry", "run samsa registry --command-config FILE, which uses a single user"),
  missing: createMissingServerWarning(
    "_schemas",
    "The cluster has schemas, but this node runs no schema registry. Unless one runs elsewhere, records with a schema cannot be read or written. SQL, Connect and the console only find the registry of their own node. --registry starts it",
  ),
});
