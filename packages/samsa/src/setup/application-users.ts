/** The two users of an application: one for its servers, and one for its deploys. Both reach only its prefix. */
import type { AclToCreate, Admin } from "@samsa/client";
import { deployerMarkerPrefix } from "@samsa/client/internals";

export const deployUserOf = (application: string): string => `${application}.deploy`;

function applicationAcls(application: string): AclToCreate[] {
  const prefix = `${application}.`;
  const allow = (
    user: string,
    operation: AclToCreate["operation"],
    resourceType: AclToCreate["resourceType"],
    resourceName: string,
  ): AclToCreate => ({ principal: `User:${user}`, operation, resourceType, resourceName, patternType: "PREFIXED" });
  const deployer = deployUserOf(application);
  return [
    // A queue creates its topics, sets the options of its group, and deletes the records of finished jobs.
    ...(["TOPIC", "GROUP", "TRANSACTIONAL_ID"] as const).map((type) => allow(application, "ALL", type, prefix)),
    allow(deployer, "ALL", "TOPIC", prefix),
    allow(deployer, "ALTER", "TOPIC", deployerMarkerPrefix + prefix),
    // A deploy waits for the group of each sink, which it looks for under both names.
    ...[`connect-${prefix}`, prefix].map((groups) => allow(deployer, "DESCRIBE", "GROUP", groups)),
  ];
}

/** Rejects with the client's error. */
export async function grantApplication(admin: Admin, application: string): Promise<void> {
  for (const { error } of await admin.acls.create(applicationAcls(application))) if (error !== undefined) throw error;
}

export async function hasPassword(admin: Admin, name: string): Promise<boolean> {
  return (await admin.users.describe()).some((user) => user.name === name);
}

/** Rejects with the client's error. */
export async function setPassword(admin: Admin, name: string, password: string): Promise<void> {
  // One request can name a user only once.
  for (const mechanism of ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const)
    for (const { error } of await admin.users.alter([{ name, password, mechanism }]))
      if (error !== undefined) throw error;
}
