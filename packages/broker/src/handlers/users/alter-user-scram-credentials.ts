/** AlterUserScramCredentials (key 51): changes the SCRAM credentials of users. Version 0. */
import { defineControllerHandler } from "../controller-handler.ts";
import type { RequestHandler } from "../handler.ts";

export const alterUserScramCredentialsHandler: RequestHandler = defineControllerHandler("alterUserScramCredentials", {
  name: "ALTER_USER_SCRAM_CREDENTIALS",
  versions: { lowest: 0, highest: 0 },
  operation: "ALTER",
});
