/** Sets the password of a user, for each SCRAM mechanism. A user that does not exist is created. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

const textMax = 1000;
const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

export const setPassword = defineApiOperation({
  access: "write",
  hasSecrets: () => true,
  input: Type.Object({
    name: Type.String({ minLength: 1, maxLength: textMax }),
    password: Type.String({ minLength: 1, maxLength: textMax }),
  }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin }, { name, password }) {
    const outcomes = [];
    // A request can contain only one change per user.
    for (const mechanism of mechanisms) outcomes.push(...(await admin.users.alter([{ name, mechanism, password }])));
    return collectItemErrors(outcomes);
  },
});
