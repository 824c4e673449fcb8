/** Removes all passwords of a user. The rules for the name stay. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const removeUser = defineApiOperation({
  access: "write",
  input: Type.Object({ name: Type.String() }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin, endSessionsOf }, { name }) {
    const [user] = await admin.users.describe([name]);
    if (user === undefined || user.error !== undefined) return collectItemErrors(user === undefined ? [] : [user]);
    const outcomes = [];
    for (const { mechanism } of user.credentials) outcomes.push(...(await admin.users.delete([{ name, mechanism }])));
    const errors = collectItemErrors(outcomes);
    if (errors.length === 0) await endSessionsOf?.(name);
    return errors;
  },
});
