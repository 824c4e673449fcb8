/** Validates the form for new ACLs, and converts it to ACLs and to arguments of `samsa acls add`. */
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclResourceArguments,
  buildAclCommand,
  clusterResourceName,
  userNameToPrincipal,
} from "./format-acl.ts";

/** Consuming and producing take several ACLs, as with `samsa acls add --consumer`. */
export const aclPresets = {
  consume: "consume from a topic",
  produce: "produce to a topic",
  other: "a single operation",
} as const;

export type AclPreset = keyof typeof aclPresets;

export interface AclForm {
  readonly user: string;
  readonly task: AclPreset;
  /** The name of the topic, or of the resource. */
  readonly name: string;
  /** Only for `consume`: the groups in which the user may read. */
  readonly group: string;
  readonly isPrefix: boolean;
  readonly host: string;
  /** Only for `other`. */
  readonly operation: AclOperation | "ALL";
  readonly resourceType: AclResourceType;
  readonly permissionType: Acl["permissionType"];
}

export const emptyAclForm: AclForm = {
  user: "",
  task: "consume",
  name: "",
  group: "",
  isPrefix: false,
  host: "",
  operation: "READ",
  resourceType: "TOPIC",
  permissionType: "ALLOW",
};

interface NewRules {
  readonly rules: readonly Acl[];
  readonly command: readonly string[];
  /** What is missing, as a sentence. */
  readonly problem: string | undefined;
}

type Granted = Pick<Acl, "resourceType" | "resourceName" | "operation">;

export function buildAclsFromForm(form: AclForm): NewRules {
  const { task, permissionType } = form;
  const isCluster = task === "other" && form.resourceType === "CLUSTER";
  const name = isCluster ? clusterResourceName : form.name.trim();
  const group = form.group.trim();
  const shared = {
    patternType: form.isPrefix && !isCluster ? "PREFIXED" : "LITERAL",
    principal: userNameToPrincipal(form.user.trim() || "NAME"),
    host: form.host.trim() || "*",
    permissionType: task === "other" ? permissionType : "ALLOW",
  } as const;
  const rules = grantedBy(form, name, group).map((granted): Acl => ({ ...shared, ...granted }));
  const [first] = rules;
  const command =
    task === "other" && first !== undefined
      ? buildAclCommand("add", first)
      : [
          ...["acls", "add", "--allow", shared.principal, task === "consume" ? "--consumer" : "--producer"],
          ...aclResourceArguments({ resourceType: "TOPIC", resourceName: name || "TOPIC" }),
          ...(task === "consume" ? ["--group", group || "GROUP"] : []),
          ...(form.isPrefix ? ["--resource-pattern-type", "prefixed"] : []),
          ...(shared.host === "*" ? [] : ["--allow-host", shared.host]),
        ];
  return { rules, command, problem: problemOf(form, name, group) };
}

function grantedBy({ task, operation, resourceType }: AclForm, resourceName: string, group: string): Granted[] {
  const topic = { resourceType: "TOPIC", resourceName } as const;
  if (task === "other") return [{ resourceType, resourceName, operation }];
  if (task === "produce")
    return (["WRITE", "DESCRIBE", "CREATE"] as const).map((each) => ({ ...topic, operation: each }));
  return [
    { ...topic, operation: "READ" },
    { ...topic, operation: "DESCRIBE" },
    { resourceType: "GROUP", resourceName: group, operation: "READ" },
  ];
}

function problemOf({ user, task, isPrefix }: AclForm, name: string, group: string): string | undefined {
  if (user.trim() === "") return "Enter a user, or * for everybody.";
  if (name === "") return "Enter a name, or * for all.";
  if (task === "consume" && group === "") return "Enter a group, or * for all.";
  if (isPrefix && (name === "*" || (task === "consume" && group === "*")))
    return "A prefix cannot be *. Enter the first characters of the names, also for the groups.";
  return undefined;
}
