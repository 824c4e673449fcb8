/** Adds a user, or replaces the password of one, for each SCRAM mechanism. */
import type { Admin } from "@samsa/client";
import { fetchPrincipalStanding } from "@samsa/client/internals";
import { type Static, Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

const textMax = 1000;
const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

const loginSchema = Type.Object({
  name: Type.String({ minLength: 1, maxLength: textMax }),
  password: Type.String({ minLength: 1, maxLength: textMax }),
});

export const addUser = defineApiOperation({
  access: "write",
  hasSecrets: () => true,
  input: Type.Object({ ...loginSchema.properties, allowsSuperUser: Type.Boolean() }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin, kafka }, { name, password, allowsSuperUser }): Promise<readonly ErrorDto[]> {
    // Brokers have one request for adding and replacing.
    const [known] = await admin.users.describe([name]);
    if (known?.error === undefined)
      return [{ code: "USER_EXISTS", message: `The user ${name} already exists, so its password was not changed.` }];
    if (known.error.code !== "RESOURCE_NOT_FOUND") throw known.error;
    if (!allowsSuperUser && (await fetchPrincipalStanding(kafka, `User:${name}`))?.isSuperUser)
      return [{ code: "SUPER_USER", message: `${name} is a super user: this password would allow everything.` }];
    return writePassword(admin, { name, password });
  },
});

export const setPassword = defineApiOperation({
  access: "write",
  hasSecrets: () => true,
  input: loginSchema,
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin, endSessionsOf }, login) {
    const errors = await writePassword(admin, login);
    if (errors.length === 0) await endSessionsOf?.(login.name);
    return errors;
  },
});

async function writePassword(admin: Admin, { name, password }: Static<typeof loginSchema>): Promise<ErrorDto[]> {
  const outcomes = [];
  // A request can contain only one change per user.
  for (const mechanism of mechanisms) outcomes.push(...(await admin.users.alter([{ name, mechanism, password }])));
  return collectItemErrors(outcomes);
}
