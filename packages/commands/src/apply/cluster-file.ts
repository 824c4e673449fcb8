/** The file of `samsa apply`: its topics, ACLs and quotas, validated as far as that is possible without a cluster. */
import type { Acl, Quota } from "@samsa/client/internals";
import { invalidTopicNameReason } from "@samsa/metadata";
import { ineffectiveAclReason, normalizeHostAddress } from "@samsa/metadata/acls";
import {
  configKeysOfScope,
  standbySourceKey,
  standbyStateKey,
  unfinishedRestoreKey,
} from "@samsa/metadata/configuration";
import { addressQuotaKeys, clientQuotaKeys } from "@samsa/metadata/quotas";
import { aclClusterResourceName, aclOperationsByResourceType } from "@samsa/protocol/acl-codes";
import { type YamlLineError, YamlReader, type YamlValue } from "./yaml-reader.ts";

interface Declared {
  readonly line: number;
  readonly isAbsent: boolean;
}

export interface DeclaredTopic extends Declared {
  readonly name: string;
  readonly partitions: number | undefined;
  readonly replicationFactor: number | undefined;
  /** Null marks a setting as absent. */
  readonly configs: ReadonlyMap<string, string | null>;
}

export interface DeclaredAcl extends Declared {
  readonly acl: Acl;
}

export interface DeclaredQuota extends Declared {
  readonly entity: Quota["entity"];
  /** Null marks a quota as absent. */
  readonly values: ReadonlyMap<string, number | null>;
}

export interface ClusterSpecFile {
  readonly topics: readonly DeclaredTopic[];
  readonly acls: readonly DeclaredAcl[];
  readonly quotas: readonly DeclaredQuota[];
  readonly errors: readonly YamlLineError[];
}

export const absentKeyword = "absent";
export const defaultEntityKeyword = "<default>";
export const aclResourceKeys: Readonly<Record<Acl["resourceType"], string>> = {
  TOPIC: "topic",
  GROUP: "group",
  CLUSTER: "cluster",
  TRANSACTIONAL_ID: "transactional-id",
  DELEGATION_TOKEN: "delegation-token",
  USER: "user",
};
export const quotaEntityKeys: Readonly<Record<keyof Quota["entity"], string>> = {
  user: "user",
  clientId: "client-id",
  ip: "ip",
};

/** Entries with an error are left out, so that the cluster can still validate the others. */
export function parseClusterSpecFile(text: string): ClusterSpecFile {
  const reader = new YamlReader(text);
  const root = reader.map(reader.root, ["topics", "acls", "quotas"]);
  if (root.size === 0 && reader.errors.length === 0)
    reader.fail({ line: 1 }, "The file declares nothing; expected the key topics, acls or quotas");
  const valid = <Entry>(values: Iterable<YamlValue>, read: (reader: YamlReader, value: YamlValue) => Entry[]) =>
    [...values].flatMap((value) => {
      const errorCount = reader.errors.length;
      const entries = read(reader, value);
      return reader.errors.length === errorCount ? entries : [];
    });
  const topics = valid(reader.map(root.get("topics")).values(), readTopic);
  const acls = valid(reader.list(root.get("acls")), readAcls);
  const quotas = valid(reader.list(root.get("quotas")), readQuota);
  const uniqueAcls = Array.from(Map.groupBy(acls, ({ acl }) => formatAcl(acl)).values(), ([first, ...others]) => {
    for (const other of others)
      if (other.isAbsent !== first?.isAbsent) reader.fail(other, `This ACL contradicts the ACL in line ${first?.line}`);
    return first as DeclaredAcl;
  });
  for (const [first, ...others] of Map.groupBy(quotas, ({ entity }) => formatQuotaEntity(entity)).values())
    for (const other of others) reader.fail(other, `These quotas are already declared in line ${first?.line}`);
  return { topics, acls: uniqueAcls, quotas, errors: reader.errors };
}

function readTopic(reader: YamlReader, value: YamlValue): DeclaredTopic[] {
  const { name, line } = value;
  const nameError = invalidTopicNameReason(name);
  if (nameError !== undefined) reader.fail(value, nameError);
  const isShort = reader.isKeyword(value, absentKeyword);
  const fields = reader.map(isShort ? undefined : value, ["partitions", "replication-factor", "configs", "absent"]);
  const definition = configKeysOfScope("topic");
  const configs = new Map<string, string | null>();
  for (const [key, setting] of reader.map(fields.get("configs"))) {
    const parser = definition.get(key);
    if (parser === undefined) reader.unknown(setting, "topic setting", key, [...definition.keys()]);
    else if (key === unfinishedRestoreKey)
      reader.fail(setting, `${key} cannot be set in this file: only samsa restore changes it`);
    else if (key === standbySourceKey || key === standbyStateKey)
      reader.fail(setting, `${key} cannot be set in this file: only samsa standby changes it`);
    else if (reader.isKeyword(setting, absentKeyword)) configs.set(key, null);
    else {
      const isList = parser.type === "LIST" && reader.list(setting).length > 0;
      const text = isList
        ? reader
            .list(setting)
            .map((item) => reader.text(item))
            .join(",")
        : reader.text(setting);
      const error = text === undefined ? undefined : parser.parse(text).error;
      if (error !== undefined) reader.fail(setting, error);
      configs.set(key, text ?? "");
    }
  }
  const partitions = reader.positiveInteger(fields.get("partitions"), 2 ** 31 - 1);
  const replicationFactor = reader.positiveInteger(fields.get("replication-factor"), 2 ** 15 - 1);
  return [
    { name, line, partitions, replicationFactor, configs, isAbsent: isShort || reader.isTrue(fields.get("absent")) },
  ];
}

function readAcls(reader: YamlReader, value: YamlValue): DeclaredAcl[] {
  const resourceKeys = Object.values(aclResourceKeys);
  const fields = reader.map(value, [
    "principal",
    ...resourceKeys,
    "prefixed",
    "operations",
    "permission",
    "host",
    "absent",
  ]);
  const principal = reader.text(fields.get("principal") ?? reader.fail(value, "The ACL has no principal")) ?? "User:";
  if (!/^\w+:(?!\s)/.test(principal))
    reader.fail(value, `The principal is ${principal}; expected a form like User:mia`);
  const host = reader.text(fields.get("host")) ?? "*";
  const permissionType = reader.choice(fields.get("permission"), ["ALLOW", "DENY"] as const) ?? "ALLOW";
  const patternType = reader.isTrue(fields.get("prefixed")) ? "PREFIXED" : "LITERAL";
  const isAbsent = reader.isTrue(fields.get("absent"));
  const types = (Object.keys(aclResourceKeys) as Acl["resourceType"][]).filter((type) =>
    fields.has(aclResourceKeys[type]),
  );
  const [resourceType] = types;
  if (resourceType === undefined || types.length > 1)
    return reader.fail(value, `An ACL needs exactly one of: ${resourceKeys.join(", ")}`) ?? [];
  const resource = fields.get(aclResourceKeys[resourceType]);
  const resourceName =
    resourceType === "CLUSTER"
      ? reader.choice(resource, ["true", aclClusterResourceName]) && aclClusterResourceName
      : reader.text(resource);
  if (resourceName === "") reader.fail(value, "The name of the ACL's resource is empty");
  const reason = ineffectiveAclReason({ host, principal, resourceType, resourceName: resourceName ?? "", patternType });
  if (reason !== undefined && !isAbsent) reader.fail(value, reason.replace(/\.$/, ""));
  const operations = reader.list(fields.get("operations"));
  if (operations.length === 0) reader.fail(value, "The ACL has no operations");
  // Kafka stores any operation for any resource, so one that has no effect must be removable, and exportable.
  const known = ["ALL", ...new Set(Object.values(aclOperationsByResourceType).flat())] as const;
  return operations.flatMap((each) => {
    const operation = reader.choice(each, known);
    if (operation === undefined || resourceName === undefined) return [];
    const acl: Acl = {
      resourceType,
      resourceName,
      patternType,
      principal,
      host: normalizeHostAddress(host),
      operation,
      permissionType,
    };
    return [{ line: value.line, isAbsent, acl }];
  });
}

function readQuota(reader: YamlReader, value: YamlValue): DeclaredQuota[] {
  const quotaKeys = [...clientQuotaKeys.keys(), ...addressQuotaKeys.keys()];
  const fields = reader.map(value, [...Object.values(quotaEntityKeys), ...quotaKeys, "absent"]);
  const entity = Object.fromEntries(
    Object.entries(quotaEntityKeys).flatMap(([field, key]) => {
      const name = fields.get(key);
      return name === undefined
        ? []
        : [[field, reader.isKeyword(name, defaultEntityKeyword) ? null : reader.text(name)]];
    }),
  );
  if (Object.keys(entity).length === 0) reader.fail(value, "Quotas need a user, a client-id or an ip");
  const values = new Map<string, number | null>();
  for (const [key, quota] of fields) {
    if (!quotaKeys.includes(key)) continue;
    const text = reader.isKeyword(quota, absentKeyword) ? undefined : reader.text(quota);
    if (text !== undefined && !(/^\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i.test(text) && Number.isFinite(Number(text))))
      reader.fail(quota, `${key} is ${text}; expected a number`);
    values.set(key, text === undefined ? null : Number(text));
  }
  return [{ line: value.line, entity, values, isAbsent: reader.isTrue(fields.get("absent")) }];
}

/** Differs for different ACLs. */
export function formatAcl({
  permissionType,
  principal,
  operation,
  resourceType,
  resourceName,
  patternType,
  host,
}: Acl): string {
  const resource = `${aclResourceKeys[resourceType]}${patternType === "PREFIXED" ? " prefix" : ""} ${JSON.stringify(resourceName)}`;
  return `${permissionType} ${principal} ${operation} on ${resource}${host === "*" ? "" : ` from ${host}`}`;
}

/** Differs for different entities. */
export function formatQuotaEntity(entity: Quota["entity"]): string {
  return Object.entries(quotaEntityKeys)
    .map(([field, key]) => ({ key, name: entity[field as keyof Quota["entity"]] }))
    .filter(({ name }) => name !== undefined)
    .map(({ key, name }) => `${key} ${name === null ? defaultEntityKeyword : JSON.stringify(name)}`)
    .join(", ");
}
