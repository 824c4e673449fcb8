/** The users with a SCRAM password. Users in the brokers' files and in certificates are known to no request. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const listUsers = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }) {
    const users = await admin.users.describe();
    return users.map(({ name, credentials = [] }) => ({ name, mechanisms: credentials.map((each) => each.mechanism) }));
  },
});
