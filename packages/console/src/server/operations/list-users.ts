/** The users with a SCRAM password. Users in the brokers' files and in certificates are known to no request. */
import { Type } from "typebox";
import { operation } from "../operation.ts";

export const listUsers = operation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }) {
    const users = await admin.users.describe();
    return users.map(({ name, credentials = [] }) => ({ name, mechanisms: credentials.map((each) => each.mechanism) }));
  },
});
