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
    if (await hasUser(admin, name))
      return [{ code: "USER_EXISTS", message: `The user ${name} already exists, so its password was not changed.` }];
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
  async handle({ admin, endSessionsOf }, login): Promise<readonly ErrorDto[]> {
    // The request would create the user again, who would get the ACLs that have stayed.
    if (!(await hasUser(admin, login.name)))
      return [{ code: "RESOURCE_NOT_FOUND", message: `The user ${login.name} no longer exists.` }];
    const errors = await writePassword(admin, login);
    if (errors.length === 0) await endSessionsOf?.(login.name);
    return errors;
  },
});

async function hasUser(admin: Admin, name: string): Promise<boolean> {
  const [known] = await admin.users.describe([name]);
  if (known?.error !== undefined && known.error.code !== "RESOURCE_NOT_FOUND") throw known.error;
  return known?.error === undefined;
}

async function writePassword(admin: Admin, { name, password }: Static<typeof loginSchema>): Promise<ErrorDto[]> {
  const outcomes = [];
  // A request can contain only one change per user.
  for (const mechanism of mechanisms) outcomes.push(...(await admin.users.alter([{ name, mechanism, password }])));
  return collectItemErrors(outcomes);
}
